#nullable enable
using System;
using System.Linq;

namespace Overtime
{
    /// <summary>One tree of a match's state: that on screen, or the newest.</summary>
    internal sealed class StateTree
    {
        private readonly Match match;
        private readonly StateEvents events = new();
        private StateTable? table; // of the root; null while the types are not bound
        private StateTable[] own = Array.Empty<StateTable>(); // that may have the player's element, by rank
        private Branch? top;
        private Action<StateObject, StateObject, Controls>? step;
        private ElementPredictor? predictor;

        public StateTree(Match match, GameTypes types, StateType type, bool isLatest)
        {
            Types = types;
            (this.match, Type, IsLatest, Root) = (match, type, isLatest, (StateRoot)type.Create!());
            (Root.Tree, Root.IsLive) = (this, true);
        }

        public GameTypes Types { get; }

        public StateType Type { get; }

        public bool IsLatest { get; }

        public StateRoot Root { get; }

        public bool HasStepFunction => step != null && table != null;

        /// <summary>Binds the types to the welcome. The tree keeps its content until the new state is there.</summary>
        public void Bind()
        {
            (table, own, predictor) = (null, Array.Empty<StateTable>(), null);
            if (match.Welcome == null || match.IsAway(Types)) return;
            try
            {
                Layout layout = Layout.Of(match.Welcome, match.Predates(Types)) ??
                    throw new MisfitException("the game has no state tree");
                table = new StateTable(new Binding(layout, Type), match, IsLatest, events);
                own = table.All.Where(t => t.Binding.Type.IsMine).OrderByDescending(Rank).ToArray();
            }
            catch (MisfitException e)
            {
                match.Misfit(Types, e.Message);
            }
        }

        /// <summary>Fills a tree that is created during a match.</summary>
        public void Start()
        {
            Bind();
            if (table == null || match.Tick == 0) return;
            foreach (Rows rows in table.All.SelectMany(t => t.Parts))
            {
                rows.Update();
                rows.Show();
            }
            Update();
        }

        /// <summary>Removes all elements, without calling the game's handlers.</summary>
        public void Clear()
        {
            top?.Clear();
            ShowMine(null);
            (top, table, Root.IsLoaded) = (null, null, false);
            events.EndUpdate();
        }

        public void Predict(Action<StateObject, StateObject, Controls>? function) =>
            (step, predictor) = (function, null);

        /// <summary>Takes in the rows that have changed, without calling the game's handlers.</summary>
        public void Update()
        {
            if (table == null || (top?.Table != table && !table.HasRows)) return;
            try
            {
                if (top?.Table != table)
                {
                    top?.Clear();
                    top = new Branch(table, new StateNode[] { Root }, new Cell(-1, 0));
                    table.Attach(top, StateTable.RootKey);
                }
                ShowPrediction();
                table.Update(match.Player);
                ShowMine(FindOwn()?.Mine);
                Root.IsLoaded = true;
            }
            catch (MisfitException e)
            {
                table = null;
                match.Misfit(Types, e.Message);
            }
            events.EndUpdate();
        }

        /// <inheritdoc cref="StateTable.Confirm"/>
        public void Confirm(RowStore store, uint provisional, uint id) => table?.Confirm(store, provisional, id);

        public void Raise() => events.Raise(match.Callbacks);

        private static int Rank(StateTable table) => table.Binding.Type.MineRank;

        private StateTable? FindOwn() => Array.Find(own, t => t.Mine != null);

        private void ShowMine(Element? mine)
        {
            if (Type.Members.Length > 0 && Type.Members[^1].Name == StateRoot.MeName)
                Root.Put(Type.Members.Length - 1, mine?.Value ?? StateValue.None, events);
        }

        private void ShowPrediction()
        {
            if (step == null || FindOwn() is not StateTable found || Rank(found) < Rank(own[0]))
            {
                predictor = null;
                return;
            }
            if (predictor?.Table != found) predictor = new ElementPredictor(match, found, step);
            predictor.Show();
        }
    }
}
