#nullable enable
using System;
using UnityEngine;

namespace Overtime
{
    /// <summary>Polls a match before other scripts run, and closes it when its game object is destroyed.</summary>
    [AddComponentMenu("")]
    [DefaultExecutionOrder(-100)]
    internal sealed class MatchRunner : MonoBehaviour
    {
        public Match? Match { get; set; }

        private void Update() => Match?.Poll();

        private void OnDestroy() => Match?.Dispose();
    }

    /// <summary>Ties a match to the life of a game object.</summary>
    public static class GameObjectExtensions
    {
        /// <summary>Connects to a place. Events are raised on the main thread, from the next frame on.</summary>
        /// <exception cref="OperationCanceledException">The game object was destroyed, as during an await.</exception>
        public static Match Connect(this GameObject owner, Place place, MatchOptions? options = null)
        {
            if (owner == null) throw new OperationCanceledException("the game object was destroyed");
            options ??= new MatchOptions();
            options.OnException ??= Debug.LogException;
            options.OnWarning ??= Debug.LogWarning;
            options.Download ??= UnityHttp.DownloadAsync;
            options.NextPoll = async () => await System.Threading.Tasks.Task.Yield();
#if UNITY_WEBGL && !UNITY_EDITOR
            options.CreateSocket = url => new BrowserSocket(url);
#endif
            var match = new Match(place, options);
            owner.AddComponent<MatchRunner>().Match = match;
            return match;
        }
    }
}
