using UnityEngine;

/// <summary>Compiles only if the types of a game named "time" leave Unity's class visible.</summary>
internal static class Names
{
    public static (float, string) Both => (Time.deltaTime, Time_.GameName);
}
