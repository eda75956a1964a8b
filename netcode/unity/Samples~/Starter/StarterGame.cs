#nullable disable
using System.Collections.Generic;
using Overtime;
using UnityEngine;
#if ENABLE_INPUT_SYSTEM
using UnityEngine.InputSystem;
#endif

/// <summary>
/// Plays the starter game. Add it to an empty game object in a scene with the default camera, and steer with the arrow
/// keys. It works with the Input System and with the older Input Manager.
/// </summary>
public sealed class StarterGame : MonoBehaviour
{
    [SerializeField] private string serverUrl = "http://127.0.0.1:8080";

    private readonly Dictionary<uint, GameObject> shapes = new(); // by the id of their row
    private Rows<Mygame.PlayersRow> players;

    private async void Start()
    {
        Application.runInBackground = true;
        Match match = gameObject.Connect(await new Server(serverUrl, new UnityHttp()).EnterAsync());
        match.StatusChanged += status => Debug.Log(status);
        match.MessageReceived += message => Debug.Log($"{message.Kind}: {message.Text}");
        match.Controls = Steer;

        players = match.Rows<Mygame.PlayersRow>();
        players.Added += p => Spawn(p.Id, PrimitiveType.Cube, 0.4f, p.X, p.Y);
        players.Removed += p => Despawn(p.Id);
        players.Predict(p => p.Number == match.Player, Movement.Step);

        var coins = match.Rows<Mygame.CoinsRow>();
        coins.Added += c => Spawn(c.Id, PrimitiveType.Sphere, 0.2f, c.X, c.Y);
        coins.Removed += c => Despawn(c.Id);
    }

    private void Update()
    {
        if (players == null) return;
        foreach (var p in players) shapes[p.Id].transform.position = ToWorld(p.X, p.Y);
    }

    private static Controls Steer()
    {
#if ENABLE_INPUT_SYSTEM
        Keyboard keys = Keyboard.current;
        if (keys == null) return default;
        return Mygame.Input(
            keys.rightArrowKey.ReadValue() - keys.leftArrowKey.ReadValue(),
            keys.downArrowKey.ReadValue() - keys.upArrowKey.ReadValue());
#else
        return Mygame.Input(Input.GetAxisRaw("Horizontal"), -Input.GetAxisRaw("Vertical"));
#endif
    }

    private static Vector3 ToWorld(double x, double y) => new((float)(x / 100) - 5, 6 - (float)(y / 100), 0);

    private void Spawn(uint id, PrimitiveType type, float size, double x, double y)
    {
        GameObject shape = shapes[id] = GameObject.CreatePrimitive(type);
        shape.transform.localScale = new Vector3(size, size, size);
        shape.transform.position = ToWorld(x, y);
    }

    private void Despawn(uint id)
    {
        if (shapes.Remove(id, out GameObject shape)) Destroy(shape);
    }
}
