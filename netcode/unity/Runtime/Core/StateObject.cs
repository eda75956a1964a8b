#nullable enable
using System;
using System.Linq;

namespace Overtime
{
    /// <summary>An object, list or map in the tree of a match's state. It changes only inside Match.Poll.</summary>
    public abstract class StateNode
    {
        internal StateNode? Parent;
        internal long Stamp; // the last update in which it or something in it has changed
        internal bool IsLive; // it belongs to a match
        internal Handlers OnChanged, OnRemoved;

        private protected StateNode() { }

        /// <summary>Something in it has changed, at any depth. It follows the other events of an update.</summary>
        public event Action? Changed
        {
            add => OnChanged = OnChanged.With(value);
            remove => OnChanged = OnChanged.Without(value);
        }

        /// <summary>It has left the state, alone or with an element around it. It keeps its last values.</summary>
        public event Action? Removed
        {
            add => OnRemoved = OnRemoved.With(value);
            remove => OnRemoved = OnRemoved.Without(value);
        }

        /// <summary>Whether <see cref="Removed"/> has been raised or is about to be.</summary>
        public bool IsRemoved { get; internal set; }

        internal abstract StateValue At(int index);

        /// <summary>Sets a member of an object, or a plain value of a list.</summary>
        internal abstract void Put(int index, StateValue value, StateEvents? events);

        internal abstract void Raise(in StateEvent e);

        private protected void CheckWritable()
        {
            if (IsLive) throw new InvalidOperationException("only the server changes the state; send a command");
        }
    }

    /// <summary>
    /// A struct of the state; "overtime types --lang csharp" generates the subclasses. It is the same object for as
    /// long as its element exists. Its properties can be set only in a step function.
    /// </summary>
    public abstract class StateObject : StateNode
    {
        private readonly (string Name, StateType Type)[] members;
        private readonly StateValue[] cells;
        private Handlers[]? handlers;

        /// <summary>Creates an object with zero values.</summary>
        protected StateObject(StateType type)
        {
            (members, cells) = (type.Members, new StateValue[type.Members.Length]);
            for (int i = 0; i < cells.Length; i++) cells[i] = members[i].Type.Zero();
        }

        /// <summary>Returns the values as JSON, for debugging.</summary>
        public override string ToString() => "{" + string.Join(",", Enumerable.Range(0, cells.Length)
            .Where(i => members[i].Name != StateRoot.MeName)
            .Select(i => Json.Quote(members[i].Name) + ":" + members[i].Type.Format(cells[i]))) + "}";

        internal override StateValue At(int index) => cells[index];

        internal override void Put(int index, StateValue value, StateEvents? events)
        {
            StateValue old = cells[index];
            if (old.Equals(value)) return;
            cells[index] = value;
            events?.Touch(this);
            if (handlers == null) return;
            events?.Add(this, handlers[index], StateEventKind.Changed, new StateValue(index), value, old);
        }

        internal override void Raise(in StateEvent e) => members[e.Key.Bits].Type.Call(e.Handler, e.Value, e.Old);

        /// <summary>Returns a member.</summary>
        protected T GetField<T>(int index) => ((StateType<T>)members[index].Type).Read(cells[index]);

        /// <summary>Sets a member.</summary>
        /// <exception cref="InvalidOperationException">The object belongs to a match.</exception>
        protected void SetField<T>(int index, T value)
        {
            CheckWritable();
            cells[index] = ((StateType<T>)members[index].Type).Write(value);
        }

        /// <summary>Adds a handler for a member, and calls it with the present value as new and old.</summary>
        protected void Subscribe(int index, Delegate? handler)
        {
            if (handler == null) return;
            handlers ??= new Handlers[cells.Length];
            handlers[index] = handlers[index].With(handler);
            members[index].Type.Call(handler, cells[index], cells[index]);
        }

        /// <summary>Removes a handler.</summary>
        protected void Unsubscribe(int index, Delegate? handler)
        {
            if (handlers != null) handlers[index] = handlers[index].Without(handler);
        }
    }

    /// <summary>The base of the generated class State. It is the same object for as long as its match.</summary>
    public abstract class StateRoot : StateObject
    {
        internal const string MeName = "$me";

        internal StateTree? Tree;

        /// <inheritdoc/>
        protected StateRoot(StateType type) : base(type) { }

        /// <summary>
        /// Whether a state has arrived. Until then, values are zero and lists are empty. A transfer to another match
        /// clears it and the lists, until the player is in this game again.
        /// </summary>
        public bool IsLoaded { get; internal set; }

        /// <summary>Turns prediction off, for example before the scene that owns the step function ends.</summary>
        public void StopPredicting() => Tree?.Predict(null);

        /// <summary>Returns a tree of a match, which the first call creates.</summary>
        protected static T OpenTree<T>(Match match, GameTypes types, StateType<T> type, bool latest)
            where T : StateRoot
        {
            types.Register();
            return (T)match.Tree(types, type, latest);
        }

        /// <summary>Like <see cref="StepVectors.Check(string, StepFunction)"/>, for an element.</summary>
        protected static string? CheckMine<T>(string json, StateType<T> type, Action<T, T, Controls> step)
            where T : StateObject => StepVectors.Check(json, kind =>
            {
                var binding = new Binding(Layout.Of(kind), type, isPartial: true);
                return new ElementStep(binding, (me, before, controls) => step((T)me, (T)before, controls)).Run;
            }, null);

        /// <summary>Turns on client-side prediction for the player's own element.</summary>
        /// <exception cref="InvalidOperationException">This is not the state that State.Of returns.</exception>
        protected void PredictMine<T>(Action<T, T, Controls> step)
            where T : StateObject
        {
            if (Tree is not { IsLatest: false }) throw new InvalidOperationException("only State.Of is predicted");
            Tree.Predict((me, before, controls) => step((T)me, (T)before, controls));
        }
    }
}
