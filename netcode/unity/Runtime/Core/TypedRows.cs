#nullable enable
using System;
using System.Collections;
using System.Collections.Generic;

namespace Overtime
{
    /// <summary>Advances a row by one tick, exactly as the game logic does.</summary>
    /// <param name="row">The row to change.</param>
    /// <param name="before">The row one tick earlier, from which its velocity follows.</param>
    /// <param name="controls">The input for the tick.</param>
    public delegate void StepFunction<T>(ref T row, in T before, Controls controls);

#pragma warning disable CA1710 // the name is released
    /// <summary>Like <see cref="Rows"/>, with a generated struct for each row. These copies can be kept.</summary>
    public sealed class Rows<T> : IEnumerable<T>
#pragma warning restore CA1710
        where T : struct, IRow
    {
        private readonly Rows rows;
        private Action<T>? added;

        internal Rows(Rows rows, Callbacks callbacks)
        {
            this.rows = rows;
            rows.Added += row => Raise(added, row);
            rows.Changed += row => Raise(Changed, row);
            rows.Removed += row => Raise(Removed, row);

            void Raise(Action<T>? handlers, Row row)
            {
                if (handlers != null) callbacks.Raise(handlers, Read(row));
            }
        }

        /// <inheritdoc cref="Rows.Added"/>
        public event Action<T>? Added
        {
            add
            {
                added += value;
                rows.Replay(row => value?.Invoke(Read(row)));
            }
            remove => added -= value;
        }

        /// <inheritdoc cref="Rows.Changed"/>
        public event Action<T>? Changed;

        /// <inheritdoc cref="Rows.Removed"/>
        public event Action<T>? Removed;

        /// <inheritdoc cref="Rows.Count"/>
        public int Count => rows.Count;

        /// <inheritdoc cref="Rows.Latest"/>
        public Enumerator Latest => new(rows.Latest.GetEnumerator());

        /// <inheritdoc cref="Rows.this[int]"/>
        public T this[int index] => Read(rows[index]);

        /// <inheritdoc cref="Rows.GetEnumerator"/>
        public Enumerator GetEnumerator() => new(rows.GetEnumerator());

        /// <inheritdoc cref="Rows.Smooth"/>
        public void Smooth(string field) => rows.Smooth(field);

        /// <inheritdoc cref="Rows.ServerId"/>
        public uint ServerId(uint id) => rows.ServerId(id);

        /// <inheritdoc cref="Rows.Predict"/>
        public void Predict(Func<T, bool> isMine, StepFunction<T> step) =>
            rows.Predict(row => isMine(Read(row)), Untyped(step));

        /// <inheritdoc cref="Rows.StopPredicting"/>
        public void StopPredicting() => rows.StopPredicting();

        IEnumerator<T> IEnumerable<T>.GetEnumerator()
        {
            foreach (T row in this) yield return row;
        }

        IEnumerator IEnumerable.GetEnumerator() => ((IEnumerable<T>)this).GetEnumerator();

        internal static StepFunction Untyped(StepFunction<T> step) => (row, before, controls) =>
        {
            T value = Read(row);
            step(ref value, Read(before), controls);
            value.Write(row);
        };

        private static T Read(Row row)
        {
            T value = default;
            value.Read(row);
            return value;
        }

        /// <summary>Enumerates rows without allocating.</summary>
        public struct Enumerator
        {
            private RowList.Enumerator inner;

            internal Enumerator(RowList.Enumerator inner) => this.inner = inner;

            /// <summary>The current row.</summary>
            public readonly T Current => Read(inner.Current);

            /// <summary>Moves to the next row.</summary>
            public bool MoveNext() => inner.MoveNext();

            /// <summary>Supports foreach.</summary>
            public readonly Enumerator GetEnumerator() => this;
        }
    }
}
