#nullable enable
using System.Collections.Generic;
using System.Linq;

namespace Overtime
{
    // The part of a match that binds generated types to the server's game, and keeps the trees of its state.
    public sealed partial class Match
    {
        private const string UpdateText = "this version of the game does not fit the server: update the game";

        private readonly List<StateTree> trees = new();
        private (int Code, string Text)? misfit; // with which the client must end
        private bool hasPlayed;
        private string? game;     // that the player is in, once it is known
        private string? homeGame; // that they were in before the first transfer

        /// <summary>Whether the player has been transferred.</summary>
        internal bool WasMoved { get; private set; }

        /// <summary>
        /// Whether types are of another game than the player is in. Until a transfer, they also serve a variant with
        /// another name, unless the program has types for that.
        /// </summary>
        internal bool IsAway(GameTypes? types) =>
            types != null && game != null && types.Game != game &&
            (game != homeGame || GameTypes.For(game)?.Game == game);

        internal StateRoot Tree(GameTypes types, StateType type, bool latest)
        {
            foreach (StateTree known in trees)
            {
                if (known.Type == type && known.IsLatest == latest) return known.Root;
            }
            var tree = new StateTree(this, types, type, latest);
            trees.Add(tree);
            BindTypes();
            if (Welcome != null) tree.Start();
            return tree.Root;
        }

        /// <summary>
        /// Reports that types do not fit the server, unless the reason is null. If they were made from this game, the
        /// client ends during this or the next Poll: as outdated, unless the server is the older one.
        /// </summary>
        internal void Misfit(GameTypes? types, string? reason)
        {
            if (reason == null || Welcome == null) return;
            if (types != null && Replay != null) misfit ??= ReplayMisfit(types, reason);
            else if (types == null || types.Game != Welcome.Game) Warn($"{reason}; generate the types again");
            else if (types.Version > Welcome.GameVersion && Welcome.GameVersion > 0)
                misfit ??= (CloseCode.None, $"the server has an older version of the game: try again later ({reason})");
            else
                misfit ??= (CloseCode.Outdated, $"{UpdateText} ({reason})");
        }

        /// <summary>If a command or its reply has changed, reports a misfit and returns its text.</summary>
        internal string? CheckCommand(GameTypes? types, string name)
        {
            if (types == null || types.Game != Welcome?.Game) return null;
            string? reason = Contract.Misfit(types.Values, Welcome.Types, "commands." + name, "replies." + name);
            Misfit(types, reason);
            return reason == null ? null : misfit?.Text;
        }

        internal Rows Watch(string kind, string[]? fields, GameTypes? types = null)
        {
            var rows = new Rows(this, kind, fields, types);
            watched.Add(rows);
            return rows;
        }

        /// <summary>Binds the input, and checks what neither trees nor rows can.</summary>
        internal void BindTypes()
        {
            Outbox.Bind(null);
            if (Welcome == null || GameTypes.For(Welcome.Game) is not GameTypes types || IsAway(types)) return;
            var map = types.Input == Welcome.InputFields ? null : new InputMap(types.Input, Welcome.InputFields);
            if (types.Game == Welcome.Game)
            {
                if (Replay == null) Misfit(types, map?.Misfit);
                var built = Predates(types) ? Contract.WithoutAdded(types.Values, Welcome.Types) : types.Values;
                Misfit(types, Contract.Misfit(built, Welcome.Types, "state", "messages", "result"));
            }
            Outbox.Bind(types.Input == "" || map?.Misfit != null ? null : map);
        }

        /// <summary>A player who has played keeps their seat, so that they can update and return.</summary>
        private void EndIfMisfit()
        {
            if (misfit is not var (code, text) || Status.Phase == Phase.Ended) return;
            if (!hasPlayed && !WasMoved) connection.Send(writer.Leave());
            connection.End(code, text);
        }

        private uint GeneratedVersion() => GameTypes.VersionForMatch(game ?? Place.Game,
            trees.Select(tree => tree.Types).Concat(watched.Select(rows => rows.Types)).OfType<GameTypes>().ToArray());

        /// <summary>Starts over after a transfer, or a welcome with other field tables.</summary>
        private void Rebind()
        {
            watched.RemoveAll(rows => rows.IsOfTree);
            int count = watched.Count;
            for (int i = 0, n = trees.Count; i < n; i++) trees[i].Bind();
            for (int i = 0; i < count; i++) watched[i].Rebind();
        }

        private void UpdateTrees(bool latest)
        {
            for (int i = 0; i < trees.Count; i++)
            {
                if (trees[i].IsLatest == latest) trees[i].Update();
            }
        }

        private void RaiseTreeEvents()
        {
            for (int i = 0; i < trees.Count; i++) trees[i].Raise();
        }
    }
}
