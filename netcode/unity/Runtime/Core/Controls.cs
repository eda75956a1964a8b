#nullable enable
using System;

namespace Overtime
{
    /// <summary>
    /// The player's input for one tick: twelve axes and sixteen buttons, whose meaning the game defines.
    /// </summary>
    public readonly struct Controls
    {
        internal const int Axes = 4, MaxAxes = 12;

        internal readonly (ulong Low, ulong High) Extra; // the axes from the fifth on, with 16 bits each

        /// <summary>Creates input from the exact values that the game logic receives.</summary>
        public Controls(short axis0, short axis1 = 0, short axis2 = 0, short axis3 = 0, ushort buttons = 0) =>
            (Axis0, Axis1, Axis2, Axis3, Buttons, Extra) = (axis0, axis1, axis2, axis3, buttons, default);

        private Controls(Controls c, ushort buttons, (ulong, ulong) extra)
            : this(c.Axis0, c.Axis1, c.Axis2, c.Axis3, buttons) => Extra = extra;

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

        internal bool HasExtra => Extra != default;

        /// <summary>An axis from 0 to 11.</summary>
        public short this[int axis] => axis switch
        {
            0 => Axis0,
            1 => Axis1,
            2 => Axis2,
            3 => Axis3,
            >= Axes and < MaxAxes => unchecked((short)((axis < 8 ? Extra.Low : Extra.High) >> (axis % 4 * 16))),
            _ => throw new ArgumentOutOfRangeException(nameof(axis)),
        };

        /// <summary>Returns a copy with up to eight axes after the fourth.</summary>
        public Controls WithExtra(ReadOnlySpan<short> axes)
        {
            if (axes.Length > MaxAxes - Axes) throw new ArgumentException("there are eight extra axes", nameof(axes));
            Span<ulong> extra = stackalloc ulong[] { 0, 0 };
            for (int i = 0; i < axes.Length; i++) extra[i / 4] |= (ulong)unchecked((ushort)axes[i]) << (i % 4 * 16);
            return new Controls(this, Buttons, (extra[0], extra[1]));
        }

        /// <summary>Reads four axes as the game logic reads a rotation. It is for generated code.</summary>
        public T GetRotation<T>(int first, Func<double, double, double, double, T> create)
        {
            var axes = new System.Numerics.Vector4(this[first], this[first + 1], this[first + 2], this[first + 3]);
            var q = Rotation.Quantize(axes / short.MaxValue);
            return create(q.X, q.Y, q.Z, q.W);
        }

        internal Controls WithButtons(int buttons) => new(this, unchecked((ushort)buttons), Extra);

        /// <summary>Creates input from a stick whose axes go from -1 to 1.</summary>
        public static Controls Stick(double x, double y, ushort buttons = 0) => new(Axis(x), Axis(y), buttons: buttons);

        /// <summary>Converts a number from -1 to 1 into an axis from -32767 to 32767.</summary>
        public static short Axis(double value) =>
            double.IsNaN(value) ? (short)0 : (short)Math.Round(Math.Clamp(value, -1, 1) * short.MaxValue);

        /// <summary>Converts an angle in radians into an axis, whose 65536 values make a full turn.</summary>
        public static short Angle(double radians) => unchecked((short)(long)Math.Round(radians * 32768 / Math.PI));
    }
}
