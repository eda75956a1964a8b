extends RefCounted
## The times of redundant connections, which are too long for the conformance suite.

const LossPolicy := preload("../addons/overtime/internal/loss_policy.gd")
const Reorder := preload("../addons/overtime/internal/reorder.gd")


static func run(check: Callable) -> void:
	var policy := LossPolicy.new()
	_stall(policy, 0)
	_stall(policy, 31)
	check.call(not policy.is_wanted(32), "stalls that are 31 s apart open no redundant connections")
	_stall(policy, 60)
	var closes := policy.is_wanted(61) and policy.is_wanted(120) and not policy.is_wanted(121)
	check.call(closes, "they close after a calm minute")
	var next := LossPolicy.new()
	next.inherit(policy, 70)
	check.call(next.is_wanted(70) and not next.is_wanted(121), "they outlast a reconnect")
	var last := LossPolicy.new()
	next.back_off(80)
	last.inherit(next, 82)
	check.call(last.is_wanted(82), "and a failover that closes them before the main connection")
	next.note_frame(81, 1, 1, 0.03)
	last.inherit(next, 82)
	check.call(not last.is_wanted(82), "but not a failure of their own")

	var now := 200.0
	for rest: int in [20, 80, 320, 1280, 1800, 1800]:
		policy.back_off(now)
		now += rest
		_stall(policy, now - 3)
		_stall(policy, now - 2)
		check.call(not policy.is_wanted(now - 1) and policy.is_wanted(now), "after a failure they rest for %d s" % rest)

	var order := Reorder.new()
	order.copied(2, [1, 0, 22, 1, 0, 33, 9, 0, 44])
	var waits := order.take() == null and order.direct()
	var follows := order.take().bytes[0] == 22 and order.take().bytes[0] == 33
	var once := order.take() == null and not order.direct() and not order.direct() and order.direct()
	check.call(waits and follows and once, "copies wait for a gap to be filled, and each message is taken once")


static func _stall(policy: LossPolicy, at: float) -> void:
	policy.note_frame(at, 10, 1, 0.033)
	policy.note_frame(at + 0.2, 11, 1, 0.033)
	policy.note_frame(at + 0.2, 12, 1, 0.033)
