#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;

namespace Overtime
{
    /// <summary>What a file of generated types was made from. It is for generated code.</summary>
    public sealed class GameTypes
    {
        private static GameTypes[] all = Array.Empty<GameTypes>(); // of this program; replaced, never changed

        /// <summary>
        /// Takes the game's name, its Def.Version, the fields of its input, as in "x:f fire:b", and the types of its
        /// values, as "overtime types --lang json" lists them.
        /// </summary>
        public GameTypes(string game, uint version, string input, params (string Path, string Type)[] values) =>
            (Game, Version, Input, Values) = (game, version, input, values);

        internal (string Path, string Type)[] Values { get; }

        internal string Game { get; }

        internal uint Version { get; }

        internal string Input { get; }

        /// <summary>Has all clients of the program state this version, and bind this input by name.</summary>
        public void Register()
        {
            for (GameTypes[] old = all; Array.IndexOf(old, this) < 0; old = all)
            {
                if (Interlocked.CompareExchange(ref all, old.Append(this).ToArray(), old) == old)
                    RulesModule.Prepare(Game);
            }
        }

        /// <summary>
        /// The version to state in a request: that of the game, else the highest, or 0. The match checks it again.
        /// </summary>
        internal static uint VersionForRequest(string game) =>
            For(game)?.Version ?? all.Select(types => types.Version).DefaultIfEmpty().Max();

        /// <summary>
        /// The version to state to a match: that of its game, else the lowest of the types in use or of all, or 0.
        /// </summary>
        internal static uint VersionForMatch(string game, IReadOnlyCollection<GameTypes> used) =>
            For(game)?.Version ?? (used.Count > 0 ? used : all).Select(types => types.Version).DefaultIfEmpty().Min();

        /// <summary>The types of a game. A program's only ones also serve its variants with other names.</summary>
        internal static GameTypes? For(string game) =>
            all.Length == 1 ? all[0] : Array.FindLast(all, types => types.Game == game);
    }

    /// <summary>A generated row type that knows what it was made from.</summary>
    public interface IGenerated
    {
        /// <summary>The same object for all types of a file.</summary>
        GameTypes Types { get; }
    }

    /// <summary>Moves axes and buttons from where a build has them to where the server expects them.</summary>
    internal sealed class InputMap
    {
        private const int Axes = Controls.MaxAxes;

        private readonly int[] axes, buttons; // the server's indexes by the build's

        public InputMap(string built, string served)
        {
            int[] Find(bool isButton)
            {
                string[] Fields(string all) => all.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                    .Where(field => field.EndsWith(":b", StringComparison.Ordinal) == isButton).ToArray();
                string[] theirs = Fields(served);
                return Array.ConvertAll(Fields(built), field =>
                {
                    int index = Array.IndexOf(theirs, field);
                    if (index < 0 || (!isButton && index >= Axes)) Misfit ??= $"the input has no field {field}";
                    return index;
                });
            }
            (axes, buttons) = (Find(false), Find(true));
        }

        /// <summary>Why the input cannot be bound; null if it can.</summary>
        public string? Misfit { get; private set; }

        public Controls Apply(Controls c)
        {
            Span<short> to = stackalloc short[Axes];
            to.Clear();
            int pressed = 0;
            for (int i = 0; i < axes.Length; i++) to[axes[i]] = c[i];
            for (int i = 0; i < buttons.Length; i++) pressed |= ((c.Buttons >> i) & 1) << buttons[i];
            return new Controls(to[0], to[1], to[2], to[3], unchecked((ushort)pressed)).WithExtra(to[Controls.Axes..]);
        }
    }
}
