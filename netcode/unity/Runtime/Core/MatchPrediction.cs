#nullable enable
using System;
using System.Threading.Tasks;

namespace Overtime
{
    // The part of a match that its Prediction uses.
    public sealed partial class Match
    {
        /// <summary>Client-side prediction with the game's module. It needs no setup.</summary>
        public ModulePrediction Prediction { get; }

        /// <summary>
        /// The tick, with a fraction, at which predicted elements are drawn. It is DrawnTick while nothing is
        /// predicted.
        /// </summary>
        public double PredictedTick => InputTick is not double tick ? DrawnTick
            : !Prediction.IsActive ? HasStepFunction ? tick : DrawnTick
            : PredictionClock.Tick - Math.Min(Prediction.InputDelay, (clock!.RoundTrip * Welcome!.TicksPerSecond) + 1);

        internal State? Received => state;

        internal (double Time, double Tick) PredictionClock => clock!.ForPrediction(Now, Prediction.InputDelay);

        internal bool HasStepFunction =>
            trees.Exists(tree => tree.HasStepFunction) || watched.Exists(rows => rows.HasStepFunction);

        /// <summary>Has a new row of the server continue one that prediction has created.</summary>
        internal void Confirm(RowStore store, uint provisional, uint id)
        {
            foreach (StateTree tree in trees) tree.Confirm(store, provisional, id);
            foreach (Rows rows in watched)
            {
                if (rows.Store == store) rows.Confirm(provisional, id);
            }
        }

        /// <summary>Sets the buttons with which all further samples tell the server of prediction.</summary>
        internal void ReportButtons(ushort buttons)
        {
            if (Outbox.Buttons != buttons) quiet.StopRepeating();
            Outbox.Buttons = buttons;
        }

        internal Task<byte[]> DownloadMapAsync() =>
            DownloadAsync(new Uri(new Uri("http" + Place.Url[2..]), "maps/" + Uri.EscapeDataString(Welcome!.MapHash)));

        private Task<byte[]> DownloadAsync(Uri url)
        {
            var download = options.Download ?? (Place.Issuer?.Http as DotNetHttp ?? new DotNetHttp()).DownloadAsync;
            try
            {
                return download(url);
            }
            catch (Exception e) // as from Unity, if the player settings do not allow plain HTTP
            {
                return Task.FromException<byte[]>(e);
            }
        }
    }
}
