#nullable enable
using System;
using System.Runtime.InteropServices;
using System.Text;

namespace Overtime
{
    /// <summary>
    /// Writes the requests to the prediction module, which package game/page defines. Each replaces the last.
    /// </summary>
    internal sealed class ModuleRequest
    {
        private int[] words = new int[256];
        private int count;

        private enum Operation { Setup = 1, Rows, State, Samples, Frame, Message, Figures }

        public ReadOnlySpan<int> SendTo(RulesModule module) => module.Exchange(words, count);

        public ModuleRequest Setup(Welcome welcome, byte[] map, byte[] settings)
        {
            Begin(Operation.Setup).Put(welcome.TicksPerSecond).Put(welcome.TicksPerFrame).Put(welcome.Seats);
            Put(welcome.Player).Text(welcome.MatchId).Bytes(welcome.DescriptionBytes).Bytes(map).Bytes(settings);
            Put(welcome.Tables.Length);
            foreach (Kind kind in welcome.Tables)
            {
                Text(kind.Name).Put(kind.Columns.Length);
                foreach (Field f in kind.Columns) Text(f.Name).Put(f.Bits).Put(f.Flags).Put(f.Jump);
            }
            return this;
        }

        public ModuleRequest AllRows(State state, Kind[] kinds)
        {
            Begin(Operation.Rows).Put(1).Put(0);
            foreach (Channel channel in state.Channels)
            {
                foreach (ChannelRow row in channel.Rows.Values) Row(channel, row, kinds);
            }
            return this;
        }

        public ModuleRequest ChangedRows(State state, Kind[] kinds)
        {
            int first = Begin(Operation.Rows).Put(0).Put(0).count;
            foreach (ChannelRow row in state.Touched)
            {
                if (row.IsGone) Put(row.Id);
            }
            words[first - 1] = count - first;
            foreach (Channel channel in state.Channels)
            {
                foreach (ChannelRow touched in state.Touched)
                {
                    if (channel.Rows.TryGetValue(touched.Id, out ChannelRow? row)) Row(channel, row, kinds);
                }
            }
            return this;
        }

        public ModuleRequest State(Match match, uint tick, bool wasQuiet, ReadOnlySpan<int> texts)
        {
            Begin(Operation.State).Time(match).Put(tick).Put(wasQuiet ? 1 : 0).Put(match.Roster.Count);
            for (int i = 0; i < match.Roster.Count; i++)
            {
                Member member = match.Roster[i];
                Put(member.Number).Put(member.Team).Put(member.Flags);
            }
            Put(texts.Length);
            foreach (int id in texts) Put(id).Text(match.History!.Texts[id] ?? "");
            return this;
        }

        public ModuleRequest Sample(in Sample sample) =>
            Begin(Operation.Samples).Put(sample.Tick).Put(sample.Number).Input(sample.Controls);

        public ModuleRequest Frame(Match match, bool isOff) =>
            Begin(Operation.Frame).Time(match).Double(match.DrawnTick).Put(match.RestingTick).Put(isOff ? 1 : 0)
                .Input(match.Outbox.ForServer(match.Input));

        public ModuleRequest Message(byte[] data) => Begin(Operation.Message).Bytes(data);

        public ModuleRequest Figures() => Begin(Operation.Figures);

        private ModuleRequest Begin(Operation operation)
        {
            count = 0;
            return Put((int)operation);
        }

        private Span<int> Append(int length)
        {
            if (count + length > words.Length) Array.Resize(ref words, 2 * (count + length));
            count += length;
            return words.AsSpan(count - length, length);
        }

        private ModuleRequest Put(long value)
        {
            Append(1)[0] = unchecked((int)value);
            return this;
        }

        private ModuleRequest Double(double value)
        {
            long bits = BitConverter.DoubleToInt64Bits(value);
            return Put(bits).Put(bits >> 32);
        }

        private ModuleRequest Bytes(byte[] bytes)
        {
            Span<int> room = Put(bytes.Length).Append((bytes.Length + 3) / 4);
            room.Clear();
            bytes.CopyTo(MemoryMarshal.AsBytes(room));
            return this;
        }

        private ModuleRequest Text(string text) => Bytes(Encoding.UTF8.GetBytes(text));

        private ModuleRequest Input(Controls c)
        {
            Put(c.Buttons | (c.HasExtra ? 1 << 16 : 0));
            for (int i = 0; i < (c.HasExtra ? Controls.MaxAxes : Controls.Axes); i++) Put(c[i]);
            return this;
        }

        private ModuleRequest Time(Match match)
        {
            (double time, double tick) = match.PredictionClock;
            double trip = match.RoundTrip.TotalSeconds * match.Welcome!.TicksPerSecond;
            return Double(time * 1000).Double(tick).Double(trip);
        }

        private void Row(Channel channel, ChannelRow row, Kind[] kinds)
        {
            int width = kinds[row.Kind].Width;
            row.Data.AsSpan(0, width).CopyTo(Put(channel.Number).Put(row.Id).Put(row.Kind).Put(0).Append(width));
        }
    }
}
