#nullable enable
using System;

namespace Overtime
{
    /// <summary>
    /// The player's input for one tick: four axes and sixteen buttons, whose meaning the game defines.
    /// </summary>
    public readonly struct Controls
    {
        /// <summary>Creates input from the exact values that the game logic receives.</summary>
        public Controls(short axis0, short axis1 = 0, short axis2 = 0, short axis3 = 0, ushort buttons = 0) =>
            (Axis0, Axis1, Axis2, Axis3, Buttons) = (axis0, axis1, axis2, axis3, buttons);

        /// <summary>The first axis.</summary>
        public short Axis0 { get; }

        /// <summary>The second axis.</summary>
        public short Axis1 { get; }

        /// <summary>The third axis.</summary>
        public short Axis2 { get; }

        /// <summary>The fourth axis.</summary>
        public short Axis3 { get; }

        /// <summary>One bit per button.</summary>
        public ushort Buttons { get; }

        /// <summary>Creates input from a stick whose axes go from -1 to 1.</summary>
        public static Controls Stick(double x, double y, ushort buttons = 0) => new(Axis(x), Axis(y), buttons: buttons);

        /// <summary>Converts a number from -1 to 1 into an axis from -32767 to 32767.</summary>
        public static short Axis(double value) =>
            double.IsNaN(value) ? (short)0 : (short)Math.Round(Math.Clamp(value, -1, 1) * short.MaxValue);

        /// <summary>Converts an angle in radians into an axis, whose 65536 values make a full turn.</summary>
        public static short Angle(double radians) => unchecked((short)(long)Math.Round(radians * 32768 / Math.PI));
    }
}
