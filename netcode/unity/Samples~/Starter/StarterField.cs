#nullable enable
using Overtime;
using UnityEngine;

/// <summary>
/// Keeps a game object for each player and each coin, in front of the default camera. They are children of this one.
/// </summary>
public sealed class StarterField : MonoBehaviour
{
    private Mygame.State? state;

    // A build leaves out the engine classes that no script names, and CreatePrimitive needs these.
    public static readonly System.Type[] NeededByPrimitives =
        { typeof(MeshFilter), typeof(MeshRenderer), typeof(BoxCollider), typeof(SphereCollider) };

    /// <summary>Starts to show a state. That can happen at any time: the handlers are called for what exists.</summary>
    public void Show(Mygame.State shown)
    {
        state = shown;
        state.Players.ItemAdded += AddPlayer;
        state.Coins.ItemAdded += AddCoin;
    }

    private static Vector3 ToWorld(double x, double y) => new((float)(x / 100) - 5, 6 - (float)(y / 100), 0);

    private void OnDestroy()
    {
        if (state == null) return;
        state.Players.ItemAdded -= AddPlayer;
        state.Coins.ItemAdded -= AddCoin;
    }

    private void AddCoin(Mygame.CoinState coin, int index) =>
        Spawn(coin, PrimitiveType.Sphere, 0.2f, Color.yellow).transform.position = ToWorld(coin.X, coin.Y);

    private void AddPlayer(Mygame.PlayerState player, int index)
    {
        GameObject shape = Spawn(player, PrimitiveType.Cube, 0.4f, player == state!.Me ? Color.red : Color.cyan);
        void Move()
        {
            if (shape != null) shape.transform.position = ToWorld(player.X, player.Y); // the field may be destroyed
        }
        player.Changed += Move;
        Move();
    }

    private GameObject Spawn(StateObject element, PrimitiveType type, float size, Color color)
    {
        GameObject shape = GameObject.CreatePrimitive(type);
        shape.transform.SetParent(transform);
        shape.transform.localScale = new Vector3(size, size, size);
        shape.GetComponent<Renderer>().material.color = color;
        element.Removed += () => Destroy(shape);
        return shape;
    }
}
