extends RefCounted
## Makes each button press count once, even if it begins and ends between two samples. The sample that has the press
## also has the axes and the picture of that frame, so that a shot goes where it was aimed.

const MAX_PRESSES := 2 # of one button that wait for a sample; a further one joins the last

var _current := Reading.new()
var _presses: Array[Reading] = [] # oldest first; their buttons are those that went down
var _sampled := 0 # the buttons of the last sample


## Notes the input of a frame, and the moment that was on screen when the player gave it.
func observe(input: OvertimeControls, shown: int, fraction: float) -> void:
	var pressed := input.buttons & ~_current.controls.buttons
	if input._equals(_current.controls):
		_current.shown = shown # which saves two objects in most frames
		_current.fraction = fraction
		return
	_current = Reading.new(input, input.buttons, shown, fraction)
	if pressed == 0:
		return
	if _presses.size() == MAX_PRESSES or (_presses and _presses[-1].controls.buttons & pressed == 0):
		pressed |= _presses[-1].controls.buttons
		_presses.pop_back()
	_presses.append(Reading.new(input, pressed, shown, fraction))


## What a sample made now would have. A button that was released and pressed again is up for one sample.
func peek() -> Reading:
	if _presses.is_empty():
		return _current
	var due := _presses[0].controls.buttons & ~_sampled
	var held := _current.controls.buttons & ~(_presses[0].controls.buttons | _presses[-1].controls.buttons)
	var source := _presses[0] if due else _current
	return Reading.new(source.controls, held | due, source.shown, source.fraction)


## Returns the next sample.
func take() -> Reading:
	var sample := peek()
	_sampled = sample.controls.buttons
	if _presses:
		_presses[0].controls.buttons &= ~_sampled
		if _presses[0].controls.buttons == 0:
			_presses.pop_front()
	return sample


## Forgets the presses that wait, because they cannot be sent.
func discard() -> void:
	_presses.clear()


class Reading:
	var controls: OvertimeControls
	var shown: int
	var fraction: float

	func _init(input := OvertimeControls.new(), buttons := 0, shown_tick := 0, shown_fraction := 0.0) -> void:
		controls = input._with_buttons(buttons)
		shown = shown_tick
		fraction = shown_fraction
