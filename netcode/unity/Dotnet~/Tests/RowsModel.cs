using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text.Json;
using Overtime;

/// <summary>
/// Computes what a <see cref="Rows"/> must have from complete states, row by row, and compares it after every Poll.
/// </summary>
internal sealed class RowsModel
{
    private const int KeptStates = 32;

    private readonly Match match;
    private readonly Rows rows;
    private readonly int kind;
    private readonly SortedDictionary<(uint Id, int Rank), string> known = new();
    private readonly List<string> wanted = new(), raised = new();
    private Trace.Result[] latest = Array.Empty<Trace.Result>();
    private HashSet<(uint Id, int Rank)> shown = new();
    private bool drawn, smooth, predicts, reconciled;
    private uint? stepped;

    private RowsModel(Match match, int kind)
    {
        (this.match, this.kind) = (match, kind);
        rows = match.Rows(kind == 0 ? "thing" : "sign");
        rows.Added += row => raised.Add($"added {Describe(row)}");
        rows.Changed += row => raised.Add($"changed {Describe(row)}");
        rows.Removed += row => raised.Add($"removed {Describe(row)}");
    }

    private Field[] Fields => match.Welcome!.Tables[kind].Columns;

    /// <summary>Replays a trace with irregular polls, and returns the number of rows that it has compared.</summary>
    /// <exception cref="InvalidDataException">The client differs from the model.</exception>
    public static int Check(Trace.Step[] steps, int seed)
    {
        using var trace = new Trace();
        var (random, models, arrived) = (new Random(seed), new List<RowsModel>(), new List<Trace.Step>());
        var states = new List<(uint Tick, Trace.Result[] Rows)>();
        int compared = 0, pause = 0;
        void Poll()
        {
            trace.Match.Poll();
            foreach (Trace.Step step in arrived.Where(step => step.Tick != 0))
            {
                if (step.Held) states.Add((step.Tick - (uint)trace.Match.Welcome!.TicksPerFrame, states[^1].Rows));
                if (states.Count > 0 && step.Tick <= states[^1].Tick) states.Clear();
                states.Add((step.Tick, step.Rows));
                foreach (RowsModel model in models) model.Take(step.Rows);
            }
            arrived.Clear();
            states.RemoveRange(0, Math.Max(0, states.Count - KeptStates));
            if (states.Count > 0) compared += models.Sum(model => model.Compare(states));
        }

        foreach (Trace.Step step in steps)
        {
            if (step.Welcome)
            {
                if (states.Count > 0) Poll();
                trace.Reconnect(Poll);
            }
            trace.Deliver(step);
            arrived.Add(step);
            if (!step.Welcome && pause-- > 0) continue;
            if (random.Next(20) == 0) pause = random.Next(10) == 0 ? 45 : random.Next(8);
            for (int polls = random.Next(1, 4); polls > 0; polls--, trace.Now += random.NextDouble() / 100) Poll();
            if (models.Count < 2 && random.Next(10) == 0)
            {
                models.Add(new RowsModel(trace.Match, models.Count));
                models[^1].Take(states[^1].Rows);
                Poll();
            }
            foreach (RowsModel model in models) model.Use(random);
        }
        return compared;
    }

    private static string Describe(uint id, IEnumerable<object> values) => $"{id}: " + string.Join(" ",
        values.Select(v => v is double d ? (d + 1e-7).ToString("F4", CultureInfo.InvariantCulture) : v));

    private static object[] Values(Trace.Result row) =>
        Array.ConvertAll(row.Values, v => v.ValueKind == JsonValueKind.String ? v.GetString()! : (object)v.GetDouble());

    private string Describe(Row row) =>
        Describe(row.Id, Fields.Select((f, i) => f.IsText ? row.Text(i) : (object)row[i]));

    /// <summary>Does what a game may do between polls.</summary>
    private void Use(Random random)
    {
        if (!drawn && random.Next(60) == 0)
        {
            drawn = true;
            Equal("the first rows", latest.Select(r => Describe(r.Id, Values(r))), List(rows.GetEnumerator()));
        }
        if (drawn && rows.Count > 0 && random.Next(30) == 0)
        {
            Row row = rows[random.Next(rows.Count)];
            row[0] = -1; // the next Poll overwrites it
        }
        if (kind != 0 || random.Next(40) != 0) return;
        if (predicts) rows.Smooth("aim");
        else rows.Predict(row => row["n"] == match.Player, (row, _, _) => (stepped, row["x"]) = (row.Id, 1e6));
        (smooth, predicts) = (predicts, true);
    }

    private void Take(Trace.Result[] all)
    {
        latest = all.Where(r => r.Kind == kind).ToArray();
        foreach (Trace.Result row in latest)
        {
            string now = Describe(row.Id, Values(row));
            string? before = known.GetValueOrDefault(row.Key);
            if (row.Rank == 0 && before != now) wanted.Add($"{(before == null ? "added" : "changed")} {now}");
            known[row.Key] = now;
        }
        if (!drawn) Sweep();
        reconciled = predicts;
    }

    private void Sweep()
    {
        foreach (var key in known.Keys.Except(latest.Select(r => r.Key)).Except(shown).ToArray())
        {
            if (key.Rank == 0) wanted.Add($"removed {known[key]}");
            known.Remove(key);
        }
    }

    private int Compare(List<(uint Tick, Trace.Result[] Rows)> states)
    {
        Equal("Latest", latest.Select(r => Describe(r.Id, Values(r))), List(rows.Latest.GetEnumerator()));
        if (drawn) CompareScreen(states);
        Sweep();
        Equal("the events", wanted, raised);
        wanted.Clear();
        raised.Clear();
        return latest.Length + shown.Count;
    }

    private void CompareScreen(List<(uint Tick, Trace.Result[] Rows)> states)
    {
        double tick = match.DrawnTick, every = match.Welcome!.TicksPerFrame;
        int at = Math.Max(0, states.FindLastIndex(s => s.Tick <= tick));
        double passed = Math.Max(0, tick - states[at].Tick) / every;
        Trace.Result[] from = states[at].Rows.Where(r => r.Kind == kind && known.ContainsKey(r.Key)).ToArray();
        var screen = from.Select(row => Describe(row.Id, at == states.Count - 1
            ? Values(row).Select((v, f) => v is double d ? d + (row.Displacements[f] * Math.Min(passed, 3)) : v)
            : Blend(row, states[at + 1].Rows.FirstOrDefault(r => r.Kind == kind && r.Key == row.Key),
                passed, (states[at + 1].Tick - states[at].Tick) / every)));
        shown = from.Select(r => r.Key).ToHashSet();

        Trace.Result? own = latest.FirstOrDefault(r => r.Values[0].GetDouble() == match.Player);
        uint? mine = own?.Id;
        bool ahead = reconciled && own != null && shown.Contains(own.Key) &&
            match.InputTick - states[^1].Tick <= 30;
        if (stepped != (ahead ? mine : null) && (stepped != mine || stepped == null))
            throw new InvalidDataException($"at tick {match.Tick}, row {stepped} is predicted, want {mine}");
        bool IsPlain(string row) => !row.StartsWith($"{stepped}:", StringComparison.Ordinal);
        Equal("the rows on screen", screen.Where(IsPlain), List(rows.GetEnumerator()).Where(IsPlain));
        stepped = null;
    }

    private object[] Blend(Trace.Result from, Trace.Result? to, double passed, double frames)
    {
        object[] values = Values(from);
        for (int f = 0; f < values.Length && to != null; f++)
        {
            if (!Fields[f].IsLinear && !(smooth && Fields[f].Name == "aim")) continue;
            int step = Fields[f].Difference(to.Values[f].GetInt32() - from.Values[f].GetInt32());
            if (!Fields[f].IsTeleport(step, frames)) values[f] = (double)values[f] + (step * passed / frames);
        }
        return values;
    }

    private List<string> List(RowList.Enumerator list)
    {
        var all = new List<string>();
        while (list.MoveNext()) all.Add(Describe(list.Current));
        return all;
    }

    private void Equal(string what, IEnumerable<string> want, IEnumerable<string> got)
    {
        if (want.SequenceEqual(got)) return;
        throw new InvalidDataException($"at tick {match.Tick}, {what} of kind {kind} are\n" +
            $"{string.Join(", ", got)}, want\n{string.Join(", ", want)}");
    }
}
