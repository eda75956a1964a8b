package admin

import (
	"cmp"
	"reflect"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

// newAPI returns the admin API without operations.
func newAPI(version string) *httpapi.API {
	return httpapi.New(httpapi.Config{
		AnyJSON: reflect.TypeFor[AnyJSON](), ProblemSchema: "ProblemDoc",
		Title: "Overtime admin API", Version: cmp.Or(version, "0"),
		Description: "Lists are paginated: pass next as after to get the next page. Errors are problem " +
			"documents (RFC 9457); compare their type. Requests about a match can be sent to any node. " +
			"In a request, an optional field that is null counts as absent. " +
			"Any change may have the header Overtime-Reason, whose text goes into the log.",
		Servers: []httpapi.Object{{"url": "/", "description": "the node that serves this document"}, {
			"url": "{address}", "description": "the --admin address of any node",
			"variables": httpapi.Object{"address": httpapi.Object{"default": "http://127.0.0.1:8081"}},
		}},
		Bearer: "key",
		BearerDescription: "OVERTIME_ADMIN_KEY for all requests, or OVERTIME_ADMIN_READ_KEY for GET. " +
			"An operator's own key allows what their role does. " +
			"Not required on loopback if the node has neither a key nor operators.",
	})
}

// declare adds the route's operation to api.
func (r *Route) declare(api *httpapi.API) {
	r.op = api.Add(httpapi.Spec{
		ID: r.id, Pattern: r.method + " " + r.path, Status: r.status, Summary: r.summary,
		In: r.in, Out: r.out, ContentType: r.kind,
		Extra: httpapi.Object{"tags": []string{r.tag()}, "x-role": r.role.sharedKey()},
	})
	for _, err := range r.failures() {
		p := problemOf(err)
		r.op.Fails(strconv.Itoa(p.Status), httpapi.TypePrefix+p.Kind)
	}
}

// tag groups operations by the first word after the version.
func (r *Route) tag() string {
	for _, p := range r.parts {
		if p != "v1" {
			return strings.TrimSuffix(p, ".json")
		}
	}
	return "other"
}

// failures returns the errors that a route may answer with.
func (r *Route) failures() []error {
	errs := append([]error{errKeyMissing, errOrigin, errHost, errRate, errInternal}, r.fails...)
	if r.role > RoleRead {
		errs = append(errs, errRole)
	}
	if r.in != nil {
		errs = append(errs, vocab.ErrInvalid)
	}
	if r.op.HasBody() {
		errs = append(errs, httpapi.ErrMediaType, vocab.ErrTooLarge, vocab.ErrBusy)
	}
	return errs
}
