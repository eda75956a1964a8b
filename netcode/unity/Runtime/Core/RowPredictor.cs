#nullable enable
using System;
using System.Collections.Generic;

namespace Overtime
{
    /// <summary>Finds the player's row in a list, and replaces it on screen with its prediction.</summary>
    internal sealed class RowPredictor
    {
        private const int MaxSearched = 64; // rows of a list that is searched whole in every tick

        private readonly Match match;
        private readonly Func<Row, bool> isMine;
        private readonly StepFunction step;
        private Predictor? predictor;
        private int mine = -1; // the slot of the player's row
        private uint id;       // of that row

        public RowPredictor(Match match, Func<Row, bool> isMine, StepFunction step) =>
            (this.match, this.isMine, this.step) = (match, isMine, step);

        /// <summary>Takes the player's row from a new state, given the handles of the rows that changed.</summary>
        public void Reconcile(RowStore store, RowList latest, List<long> changed)
        {
            bool isFirst = predictor?.Kind != latest.Kind;
            if (isFirst) predictor = new Predictor(match, latest.Kind, latest.Map, step);
            mine = FindMine(latest, isFirst ? null : changed);
            predictor!.Correct(isSameRow: mine >= 0 && latest.At(mine).Id == id);
            if (mine < 0) return;
            id = latest.At(mine).Id;
            predictor.Take(store, latest, mine, 0);
        }

        /// <summary>Replaces the player's row among those on screen. Returns its slot, or -1.</summary>
        public int Show(RowList shown)
        {
            if (predictor?.Kind != shown.Kind || !shown.Has(mine))
            {
                predictor?.Pause();
                return -1;
            }
            if (predictor.Predict() is not Row row) return -1;
            shown.Copy(mine, row.List, row.Slot);
            return mine;
        }

        /// <summary>
        /// Returns the slot of the player's row, or -1. A long list is searched whole only at first and when the player
        /// has lost their row; otherwise only a row that has changed can become theirs.
        /// </summary>
        private int FindMine(RowList rows, List<long>? changed)
        {
            try
            {
                bool isIncremental = changed != null && rows.Count > MaxSearched;
                if (isIncremental && rows.Has(mine) && isMine(rows.At(mine))) return mine;
                bool isPartial = isIncremental && mine < 0;
                for (int i = 0, n = isPartial ? changed!.Count : rows.Count; i < n; i++)
                {
                    int slot = isPartial ? RowStore.SlotOf(changed![i]) : rows.SlotAt(i);
                    if (rows.Has(slot) && isMine(rows.At(slot))) return slot;
                }
            }
            catch (Exception e)
            {
                match.Callbacks.Caught(e);
            }
            return -1;
        }
    }
}
