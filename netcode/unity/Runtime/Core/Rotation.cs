#nullable enable
using System;
using System.Numerics;

namespace Overtime
{
    /// <summary>Converts between a quaternion and its fields in a row; see game/structs/rotation.go.</summary>
    internal static class Rotation
    {
        public const int Fields = 6;

        private const int Steps = 1 << 13, Divisor = Steps / 8;

        public static StateValue Read(ReadOnlySpan<double> f)
        {
            Vector3 x = Vector3.Normalize(new((float)f[0], (float)f[1], (float)f[2]));
            Vector3 z = Vector3.Normalize(Vector3.Cross(x, new((float)f[3], (float)f[4], (float)f[5])));
            Vector3 y = Vector3.Cross(z, x);
            Quaternion q = Quaternion.CreateFromRotationMatrix(
                new(x.X, x.Y, x.Z, 0, y.X, y.Y, y.Z, 0, z.X, z.Y, z.Z, 0, 0, 0, 0, 1));
            q = float.IsNaN(q.W) ? Quaternion.Identity : q.W < 0 ? -q : q; // NaN in the middle of half a turn
            return new StateValue(q.X, q.Y, q.Z, q.W);
        }

        /// <summary>Normalizes and rounds a quaternion as the server does.</summary>
        public static Vector4 Quantize(Vector4 q)
        {
            Vector4 r = Round(q);
            if (!IsUnit(r)) r = Round(Vector4.Normalize(q));
            if (!IsUnit(r)) return Vector4.UnitW;
            return r / Steps * Math.Sign(r.W != 0 ? r.W : r.Z != 0 ? r.Z : r.Y != 0 ? r.Y : r.X);
        }

        public static void Write(Span<double> f, StateValue value)
        {
            Vector4 r = Quantize(new(value[0], value[1], value[2], value[3])) * Steps;
            (int x, int y, int z, int w) = ((int)r.X, (int)r.Y, (int)r.Z, (int)r.W);
            ReadOnlySpan<int> basis = stackalloc int[]
            {
                (w * w) + (x * x) - (y * y) - (z * z), 2 * ((x * y) + (z * w)), 2 * ((x * z) - (y * w)),
                2 * ((x * y) - (z * w)), (w * w) - (x * x) + (y * y) - (z * z), 2 * ((y * z) + (x * w)),
            };
            for (int i = 0; i < Fields; i++) f[i] = basis[i] / Divisor;
        }

        private static bool IsUnit(Vector4 steps) => Math.Abs(steps.Length() - Steps) < 1.01;

        private static Vector4 Round(Vector4 q) =>
            new(MathF.Round(q.X * Steps), MathF.Round(q.Y * Steps), MathF.Round(q.Z * Steps), MathF.Round(q.W * Steps));
    }
}
