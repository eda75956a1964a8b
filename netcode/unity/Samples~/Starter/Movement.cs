using System;
using Overtime;

/// <summary>A copy of how the game logic in game.go moves a player, for client-side prediction.</summary>
public static class Movement
{
    public const int Side = 1000;
    private const int Speed = 10;

    public static void Step(ref Mygame.PlayersRow player, in Mygame.PlayersRow before, Controls controls)
    {
        player.X = Math.Clamp(player.X + (controls.Axis0 / 32767.0 * Speed), 0, Side);
        player.Y = Math.Clamp(player.Y + (controls.Axis1 / 32767.0 * Speed), 0, Side);
    }
}
