#nullable enable
using System;
using System.Collections.Generic;
using System.Threading.Tasks;

namespace Overtime
{
    /// <summary>
    /// Predicts a match with the game's own logic, from the library that "overtime client" writes. If that is missing
    /// or does not fit the server, the client warns once and interpolates. Use it on the thread that polls the match.
    /// </summary>
    public sealed class ModulePrediction
    {
        private const int Release = 0, Hide = 1, ModeMask = 3; // of a row in an update; the other modes have values
        private const int Confirmed = 1, Predicted = 2, Withdrawn = 3, Warning = 4; // its events

        private readonly Match match;
        private readonly ModuleRequest request = new();
        private readonly HashSet<string> warnedGames = new();
        private RulesModule? module;
        private (string Hash, Task<byte[]>? Bytes) map;
        private bool isBound; // the module has been set up with the present field tables
        private bool isReleaseDue;

        // Of the current connection.
        private byte[]? settings;
        private bool isSetUp, hasFailed, hasState, hasSentRows;

        internal ModulePrediction(Match match) => this.match = match;

        /// <summary>
        /// Set it to false to interpolate everything. A step function also turns the module off.
        /// </summary>
        public bool Enabled { get; set; } = true;

        /// <summary>Whether the module runs and is turned on, as of the last Poll.</summary>
        public bool IsActive { get; private set; }

        internal PredictedMessages Messages { get; } = new();

        /// <summary>The game's input delay, in ticks.</summary>
        internal int InputDelay { get; private set; }

        private bool IsOff => !Enabled || match.HasStepFunction;

        /// <summary>Returns the figures of each list that has been corrected; none unless the module runs.</summary>
        public IReadOnlyList<CorrectionFigures> GetCorrections()
        {
            if (!isBound || !Ask(request.Figures(), out ModuleAnswer answer))
                return Array.Empty<CorrectionFigures>();
            var all = new CorrectionFigures[answer.Int()];
            for (int i = 0; i < all.Length; i++) all[i] = new CorrectionFigures(ref answer);
            return all;
        }

        /// <summary>Begins a connection. The module draws on from the last state if the tables are the same.</summary>
        internal void Welcomed(bool sameLayout)
        {
            (settings, isSetUp, hasFailed, hasState) = (null, false, false, false);
            isBound &= sameLayout;
            if (map.Hash != match.Welcome!.MapHash || map.Bytes?.Status != TaskStatus.RanToCompletion)
                map = (match.Welcome.MapHash, null);
        }

        internal void TakeRules(in Table rules)
        {
            if (match.Welcome!.IsSpectator) return;
            settings = rules.Bytes(1, int.MaxValue).ToArray();
            Prepare();
        }

        /// <summary>Takes a complete tick, before the history does.</summary>
        internal void TakeState(bool wasQuiet)
        {
            // A server sends the settings before the first state, or later if it is still loading its modules.
            if (!hasState && settings == null && !hasFailed && IsWanted())
                WarnOff("the server does not offer it for this game, or has not loaded its module yet");
            hasState = true;
            if (!isSetUp || match.Received is not { Tick: > 0 } state) return;
            Kind[] kinds = match.Welcome!.Tables;
            bool isWhole = !hasSentRows || match.History!.Texts.AreStale;
            hasSentRows = true;
            if (Ask(isWhole ? request.AllRows(state, kinds) : request.ChangedRows(state, kinds), out var texts))
                Update(request.State(match, state.Tick, wasQuiet, texts.Words(texts.Int())));
        }

        internal void TakeSample(in Sample sample)
        {
            if (isBound) Ask(request.Sample(sample), out _);
        }

        /// <summary>Takes a message of the game, and returns whether prediction has delivered it already.</summary>
        internal bool TakeMessage(byte[] data) =>
            Messages.HasOpen && Ask(request.Message(data), out var answer) && Messages.Settle(answer.Int(), true);

        /// <summary>Brings the overrides to this frame. They change nowhere else.</summary>
        internal void Draw()
        {
            Prepare();
            if (isReleaseDue) ReleaseAll();
            IsActive = isBound && !IsOff && (isSetUp || !hasState);
            if (isBound) Update(request.Frame(match, !IsActive));
            else match.ReportButtons(0);
            if (hasState && !isSetUp) Messages.WithdrawAll(); // the module sees no state that would settle them
        }

        /// <summary>Ends the module, until the next connection.</summary>
        internal void Stop()
        {
            module?.Dispose();
            (module, settings, isBound, isSetUp, IsActive, isReleaseDue) = (null, null, false, false, false, true);
            match.ReportButtons(0);
            Messages.WithdrawAll();
        }

        /// <summary>Sets the module up for this connection, as soon as all that it needs is there.</summary>
        private void Prepare()
        {
            if (settings == null || isSetUp || hasFailed || IsOff || Load() is not byte[] bytes) return;
            if (!Ask(request.Setup(match.Welcome!, bytes, settings), out ModuleAnswer answer)) return;
            isReleaseDue |= answer.Int() == 0;
            InputDelay = answer.Int();
            (isBound, isSetUp, hasSentRows) = (true, true, false);
            if (match.Outbox.LastAnswered.Number > 0) TakeSample(match.Outbox.LastAnswered);
            foreach (Sample sample in match.Outbox.Samples) TakeSample(sample);
            if (hasState) TakeState(wasQuiet: false); // a quiet match may send none for a while
        }

        /// <summary>Starts the module and the download of the map. Returns the map once both are ready.</summary>
        private byte[]? Load()
        {
            module ??= RulesModule.Open(match.Welcome!.Game);
            if (module == null || module.Failure != null)
            {
                Fail(module?.Failure ?? $"the program has no library for {match.Welcome!.Game}: run overtime client, " +
                    "or give a game in TypeScript a step function");
                return null;
            }
            map.Bytes ??= map.Hash == "" ? Task.FromResult(Array.Empty<byte>()) : match.DownloadMapAsync();
            if (map.Bytes.IsFaulted || map.Bytes.IsCanceled)
                Fail($"cannot fetch the map: {map.Bytes.Exception?.GetBaseException().Message ?? "timeout"}");
            return module is { Ready: true } && map.Bytes.IsCompletedSuccessfully ? map.Bytes.Result : null;
        }

        private bool Ask(ModuleRequest written, out ModuleAnswer answer)
        {
            answer = new ModuleAnswer(written.SendTo(module!));
            if (module!.Failure == null && answer.Int() == 0) return true;
            Fail(module.Failure ?? answer.Text());
            return false;
        }

        private void Fail(string reason)
        {
            Stop();
            hasFailed = true;
            WarnOff(reason);
        }

        private bool IsWanted() =>
            !IsOff && !match.Welcome!.IsSpectator && RulesLibrary.Find(match.Welcome.Game) != null;

        private void WarnOff(string reason)
        {
            if (warnedGames.Add(match.Welcome!.Game)) match.Warn("client-side prediction is off: " + reason);
        }

        private void ReleaseAll()
        {
            isReleaseDue = false;
            foreach (RowStore store in match.History?.Stores ?? Array.Empty<RowStore>())
            {
                for (int slot = 0; slot < store.Capacity; slot++) store.Release(slot);
            }
        }

        private void Update(ModuleRequest written)
        {
            if (!Ask(written, out ModuleAnswer answer)) return;
            match.ReportButtons(unchecked((ushort)answer.Int()));
            (_, int numbers, int rows, int events) = (answer.Int(), answer.Int(), answer.Int(), answer.Int());
            var values = new ModuleAnswer(answer.Words(2 * numbers));
            RowStore[] stores = match.History!.Stores;
            for (; rows > 0; rows--) Override(stores[answer.Int()], answer.Id(), answer.Int() & ModeMask, ref values);
            string? warning = null; // its handler may make another request
            for (; events > 0; events--)
            {
                var (type, a, b, c, text) = (answer.Int(), answer.Int(), answer.Id(), answer.Id(), answer.Text());
                if (type == Confirmed) match.Confirm(stores[a], b, c);
                else if (type == Predicted) Messages.Add(a, text);
                else if (type == Withdrawn) Messages.Settle(a, false);
                else if (type == Warning) warning = warning == null ? text : $"{warning}\n{text}";
            }
            if (warning != null) match.Warn(warning);
        }

        private static void Override(RowStore store, uint id, int mode, ref ModuleAnswer values)
        {
            if (mode == Release)
            {
                store.Release(store.Find(id));
                return;
            }
            int slot = store.Open(id, 0);
            store.Overrides.Set(slot, mode == Hide ? OverrideMode.Hidden : OverrideMode.Shown);
            if (mode == Hide) return;
            foreach (ref double value in store.Overrides.Values(slot)) value = values.Double();
        }
    }
}
