#nullable enable
using System.Collections.Generic;

namespace Overtime
{
    // The part of a match that binds generated types to the server's game, and keeps the trees of its state.
    public sealed partial class Match
    {
        private readonly List<StateTree> trees = new();
        private string? misfit;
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
            BindInput();
            if (Welcome != null) tree.Start();
            return tree.Root;
        }

        /// <summary>
        /// Reports that types do not fit the server, unless the reason is null. If they were made from this game, the
        /// client ends as outdated during this or the next Poll.
        /// </summary>
        internal void Misfit(GameTypes? types, string? reason)
        {
            if (reason == null || Welcome == null) return;
            if (types == null || types.Game != Welcome.Game) Warn($"{reason}; generate the types again");
            else if (types.Version > Welcome.GameVersion && Welcome.GameVersion > 0)
                misfit ??= $"the server has an older version of the game: try again later ({reason})";
            else misfit ??= $"this version of the game does not fit the server: update the game ({reason})";
        }

        internal Rows Watch(string kind, string[]? fields, GameTypes? types = null)
        {
            var rows = new Rows(this, kind, fields, types);
            watched.Add(rows);
            return rows;
        }

        private void EndIfMisfit()
        {
            if (misfit != null && Status.Phase != Phase.Ended) EndOutdated(misfit);
        }

        private void BindInput()
        {
            Outbox.Bind(null);
            if (Welcome == null || GameTypes.For(Welcome.Game) is not GameTypes types || IsAway(types)) return;
            var map = types.Input == Welcome.InputFields ? null : new InputMap(types.Input, Welcome.InputFields);
            if (types.Game == Welcome.Game) Misfit(types, map?.Misfit);
            Outbox.Bind(types.Input == "" || map?.Misfit != null ? null : map);
        }

        /// <summary>Starts over after a transfer, or a welcome with other field tables.</summary>
        private void Rebind()
        {
            BindInput();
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
