#nullable enable
using UnityEngine;

/// <summary>Starts the sample in whichever scene is open. Delete this file once you have a scene of your own.</summary>
public static class StartSample
{
    [RuntimeInitializeOnLoadMethod]
    private static void Run() => new GameObject("Sample").AddComponent<StarterGame>();
}
