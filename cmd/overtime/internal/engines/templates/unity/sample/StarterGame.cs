#nullable enable
using Overtime;
using UnityEngine;

/// <summary>Joins a match of mygame and logs what happens in it. Start the server with "overtime dev".</summary>
public sealed class StarterGame : MonoBehaviour
{
    [SerializeField] private string serverUrl = "http://127.0.0.1:8080";
    [SerializeField] private string worldName = ""; // in a game with worlds, the one to enter

    private async void Start()
    {
        Application.runInBackground = true;
        var server = new Server(serverUrl, new UnityHttp());
        var options = new EnterOptions { Game = Mygame.GameName, OnStatus = wait => Debug.Log(wait.Summary) };
        options.MatchName = worldName;
        Match match = gameObject.Connect(await server.EnterWithAsync(options));
        match.StatusChanged += status => Debug.Log(status);
        match.RosterChanged += members => Debug.Log($"{members.Count} in the match");
        match.MessageReceived += message => Debug.Log($"{message.Kind}: {message.Text}");
    }
}
