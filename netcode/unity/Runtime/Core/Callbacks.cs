#nullable enable
using System;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace Overtime
{
    /// <summary>Calls the game's code, so that an exception there cannot interrupt the client halfway.</summary>
    internal sealed class Callbacks
    {
        private readonly Action<Exception>? report;
        private readonly ConditionalWeakTable<Delegate, Delegate[]> split = new(); // asking a delegate allocates
        private ExceptionDispatchInfo? first;

        public Callbacks(Action<Exception>? report) => this.report = report;

        /// <summary>Calls each handler of an event, also after one has thrown.</summary>
        public void Raise<T>(Action<T>? handlers, T argument)
        {
            foreach (Delegate handler in Split(handlers)) Call((Action<T>)handler, argument);
        }

        public void Raise(Action? handlers)
        {
            foreach (Delegate handler in Split(handlers)) Call(action => action(), (Action)handler);
        }

        public void Call<T>(Action<T> handler, T argument)
        {
            try
            {
                handler(argument);
            }
            catch (Exception e)
            {
                Caught(e);
            }
        }

        public Controls Read(Func<Controls>? controls)
        {
            try
            {
                return controls?.Invoke() ?? default;
            }
            catch (Exception e)
            {
                Caught(e);
                return default;
            }
        }

        public void Caught(Exception e)
        {
            if (report != null) report(e);
            else first ??= ExceptionDispatchInfo.Capture(e);
        }

        public void ThrowFirst()
        {
            ExceptionDispatchInfo? pending = first;
            first = null;
            pending?.Throw();
        }

        private Delegate[] Split(Delegate? handlers) =>
            handlers == null ? Array.Empty<Delegate>() : split.GetValue(handlers, all => all.GetInvocationList());
    }

    /// <summary>
    /// The handlers of an event of the tree. They are split when they subscribe, so that even the first change of a
    /// resting object allocates nothing.
    /// </summary>
    internal readonly struct Handlers
    {
        private readonly Delegate[]? each;

        private Handlers(Delegate? all) => each = all?.GetInvocationList();

        public bool IsEmpty => each == null;

        public Delegate[] Each => each ?? Array.Empty<Delegate>();

        public Handlers With(Delegate? handler) => new(Delegate.Combine(Delegate.Combine(Each), handler));

        public Handlers Without(Delegate? handler) => new(Delegate.Remove(Delegate.Combine(Each), handler));
    }
}
