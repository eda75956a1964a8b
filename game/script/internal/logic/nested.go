package logic

// A Nested session has its engine on the caller's stack, as in a browser. So Request cannot return before the handlers
// do, and gets its answers from a function instead.
type Nested interface {
	Session
	// OnQuestion sets that function for the next Request, which passes on its panic.
	OnQuestion(answer func(question []byte) []byte)
}

// sendNested is flush for such a session. The engine has its own copy of the request when it asks.
func (x *exchange) sendNested(s Nested, last bool) (refusal error) {
	run := response{exchange: x}
	s.OnQuestion(func(question []byte) []byte {
		run.read(question)
		return x.request.Bytes
	})
	reply, _, err := s.Request(x.request.Bytes, timeLimit, last)
	if err != nil {
		panic(x.failure(err))
	}
	run.read(reply)
	run.leaveInput()
	return run.refusal
}
