#nullable enable
using System.Collections.Generic;

namespace Overtime
{
    /// <summary>
    /// Makes each button press count once, even if it begins and ends between two samples. The sample that has the
    /// press also has the axes and the picture of that frame, so that a shot goes where it was aimed.
    /// </summary>
    internal sealed class InputLatch
    {
        private const int MaxPresses = 2; // of one button that wait for a sample; a further one joins the last

        private readonly List<Sample> presses = new(MaxPresses); // oldest first, with the buttons that went down
        private Sample current;
        private int sampled; // the buttons of the last sample

        /// <summary>Notes the input of a frame, and the moment that was on screen when the player gave it.</summary>
        public void Observe(Sample reading)
        {
            int pressed = reading.Input.Buttons & ~current.Input.Buttons, last = presses.Count - 1;
            current = reading;
            if (pressed == 0) return;
            if (presses.Count == MaxPresses || (last >= 0 && (presses[last].Input.Buttons & pressed) == 0))
            {
                pressed |= presses[last].Input.Buttons;
                presses.RemoveAt(last);
            }
            presses.Add(WithButtons(reading, pressed));
        }

        /// <summary>
        /// What a sample made now would have. A button that was released and pressed again is up for one sample.
        /// </summary>
        public Sample Peek()
        {
            if (presses.Count == 0) return current;
            int due = presses[0].Input.Buttons & ~sampled, held = current.Input.Buttons;
            foreach (Sample press in presses) held &= ~press.Input.Buttons;
            return WithButtons(due != 0 ? presses[0] : current, held | due);
        }

        /// <summary>Returns the sample for a tick.</summary>
        public Sample Take(uint tick)
        {
            Sample sample = Peek();
            (sample.Tick, sampled) = (tick, sample.Input.Buttons);
            if (presses.Count == 0) return sample;
            presses[0] = WithButtons(presses[0], presses[0].Input.Buttons & ~sampled);
            if (presses[0].Input.Buttons == 0) presses.RemoveAt(0);
            return sample;
        }

        /// <summary>Forgets the presses that wait, because they cannot be sent.</summary>
        public void Discard() => presses.Clear();

        private static Sample WithButtons(Sample sample, int buttons)
        {
            sample.Input = sample.Input.WithButtons(buttons);
            return sample;
        }
    }
}
