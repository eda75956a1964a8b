#nullable enable
using Overtime;
using UnityEngine;

/// <summary>Joins a match of mygame and shows its state as text. Start the server with "overtime dev".</summary>
public sealed class StarterGame : MonoBehaviour
{
    [SerializeField] private string serverUrl = "http://127.0.0.1:8080";
    [SerializeField] private string worldName = ""; // in a game with worlds, the one to enter

    private string text = "";

    private async void Start()
    {
        Application.runInBackground = true;
        var server = new Server(serverUrl, new UnityHttp());
        var options = new EnterOptions { Game = Mygame.GameName, OnStatus = wait => text = wait.Summary };
        options.MatchName = worldName;
        Match match = gameObject.Connect(await server.EnterWithAsync(options));
        match.StatusChanged += status => Debug.Log(status);
        match.MessageReceived += message => Debug.Log($"{message.Kind}: {message.Text}");
        Mygame.State state = Mygame.State.Of(match);
        state.Changed += () => text = state.ToString(); // a game would create an object for each element, in ItemAdded
    }

    private void OnGUI() => GUILayout.Label(text);
}
