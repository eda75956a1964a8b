package playerapi_test

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// apiSchema and apiOperation are the parts of the OpenAPI document that the manual must cover.
type apiSchema struct {
	Ref        string `json:"$ref"`
	Items      *apiSchema
	Properties map[string]apiSchema
}

type apiBody struct {
	Description string
	Content     map[string]struct{ Schema apiSchema }
}

type apiOperation struct {
	Parameters  []struct{ Name, In string }
	RequestBody apiBody
	Responses   map[string]apiBody
}

// fields returns the names of all fields in a schema, at any depth.
func (s apiSchema) fields(named map[string]apiSchema) (names []string) {
	if s.Ref != "" {
		return named[strings.TrimPrefix(s.Ref, "#/components/schemas/")].fields(named)
	}
	if s.Items != nil {
		return s.Items.fields(named)
	}
	for name, field := range s.Properties {
		names = append(append(names, name), field.fields(named)...)
	}
	return names
}

// names returns the query parameters and fields of a call, and the fields and types of its errors.
func (op apiOperation) names(named map[string]apiSchema) (fields, problems []string) {
	for _, p := range op.Parameters {
		if p.In == "query" {
			fields = append(fields, p.Name)
		}
	}
	fields = append(fields, op.RequestBody.Content["application/json"].Schema.fields(named)...)
	for _, response := range op.Responses {
		fields = append(fields, response.Content["application/json"].Schema.fields(named)...)
		if problem, ok := response.Content["application/problem+json"]; ok {
			problems = append(problems, problem.Schema.fields(named)...)
			problems = append(problems, strings.Split(strings.TrimPrefix(response.Description, "type "), ", ")...)
		}
	}
	return fields, problems
}

// manualSections returns the sections of the player API's page by their headings.
func manualSections(t *testing.T) map[string]string {
	page, err := os.ReadFile("../../../../docs/reference/player-api.md")
	check(t, err)
	sections := map[string]string{}
	for _, section := range regexp.MustCompile(`(?m)^#+ `).Split(string(page), -1) {
		heading, text, _ := strings.Cut(section, "\n")
		sections[heading] = text
	}
	return sections
}

// The manual has a section for exactly the calls of the OpenAPI document, with all their fields and errors.
func TestManualHasEveryCall(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		_, text := do(t, "GET", start(t, cluster.Config{}).url+"/v1/openapi.json", "")
		var doc struct {
			Paths      map[string]map[string]apiOperation
			Components struct{ Schemas map[string]apiSchema }
		}
		check(t, json.Unmarshal([]byte(text), &doc))
		sections := manualSections(t)
		require := func(heading, text string, names []string) {
			for _, name := range names {
				if !strings.Contains(text, "`"+name+"`") {
					t.Errorf("the section %q does not name `%s`", heading, name)
				}
			}
		}
		for path, methods := range doc.Paths {
			for method, op := range methods {
				heading := strings.ToUpper(method) + " " + path
				text, ok := sections[heading]
				if !ok {
					t.Errorf("the page has no section %q", heading)
					continue
				}
				delete(sections, heading)
				for _, shared := range []string{"Tickets", "Places", "Pending responses"} { // a ticket has a place
					if strings.Contains(text, "](#"+strings.ReplaceAll(strings.ToLower(shared), " ", "-")+")") {
						text += sections[shared]
					}
				}
				fields, problems := op.names(doc.Components.Schemas)
				require(heading, text, fields)
				require("Errors", sections["Errors"]+sections["Pending responses"], problems)
			}
		}
		for heading := range sections {
			if strings.Contains(heading, " /") {
				t.Errorf("the page has the section %q, but there is no such call", heading)
			}
		}
	})
}

// The manual lists the routes that the OpenAPI document leaves out.
func TestManualHasEveryOtherRoute(t *testing.T) {
	source, err := os.ReadFile("playerapi.go")
	check(t, err)
	routes := regexp.MustCompile(`\.Handle(?:Func)?\("([A-Z]+ [^"]+)"`).FindAllSubmatch(source, -1)
	if len(routes) == 0 {
		t.Fatal("playerapi.go registers no routes")
	}
	table := manualSections(t)["Other routes"]
	for _, route := range routes {
		if !strings.Contains(table, "`"+string(route[1])+"`") {
			t.Errorf("the table of other routes lacks `%s`", route[1])
		}
	}
}
