using System;

/// <summary>A step function: a copy of how the default template moves a player.</summary>
public static class Movement
{
    public const int Side = 1000;
    private const int Speed = 10;

    public static void Step(Mygame.PlayerState me, Mygame.PlayerState before, Mygame.PlayerInput input)
    {
        double stride = Speed / Math.Max(1, Math.Sqrt((input.X * input.X) + (input.Y * input.Y)));
        me.X = Math.Clamp(me.X + (input.X * stride), 0, Side);
        me.Y = Math.Clamp(me.Y + (input.Y * stride), 0, Side);
    }
}
