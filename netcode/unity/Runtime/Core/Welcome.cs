#nullable enable
using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;

namespace Overtime
{
    /// <summary>What the server says about the match and the player when it lets them in.</summary>
    public sealed class Welcome
    {
        private const int BasicKinds = 32; // a game with more has shorter keys; see game/structs/keys.go
        private const uint ExtendedKeyMask = (1 << 23) - 1;
        private const string InputMark = "$input";

        internal readonly Kind[] Tables;
        internal readonly uint Epoch, Sample, Command, Message;
        internal readonly string Resume, Standby;

        /// <summary>What the kinds do not tell about the game's types; see game/structs/typeinfo.go.</summary>
        internal readonly JsonValue Description;
        internal readonly byte[] DescriptionBytes;

        /// <summary>The types that <see cref="Contract"/> compares, by path; null if the server does not say.</summary>
        internal readonly Dictionary<string, string>? Types;
        internal readonly bool Redundancy;
        internal readonly uint Tick;

        internal Welcome(Table w)
        {
            (MatchId, Player, PlayerId, Name, Team) = (w.Text(0), w.U32(1), w.Text(2), w.Text(3), w.U32(4));
            (IsSpectator, Epoch, TicksPerSecond, TicksPerFrame) = (w.U8(5) != 0, w.U32(6), w.U8(8), w.U8(9));
            (Game, Resume, MapHash, Standby) = (w.Text(10), w.Text(12), w.Text(13), w.Text(19));
            (Seats, Sample, Command, Message) = (Math.Max(w.U8(14), w.U32(21)), w.U32(15), w.U32(16), w.U32(17));
            (Redundancy, GameVersion) = (w.U8(23) != 0, w.U32(25));
            Tick = w.U32(7);
            CommandLimit = (int)Math.Clamp((long)w.U32(26), Limits.Command, Limits.LargePayload);
            if (TicksPerSecond == 0 || TicksPerFrame == 0) throw new InvalidDataException("the tick rate is 0");
            Tables = new Kind[w.Count(11, Limits.Kinds)];
            for (int i = 0; i < Tables.Length; i++) Tables[i] = Kind.Read(w.Element(11, i));
            DescriptionBytes = w.Bytes(24, int.MaxValue).ToArray();
            try
            {
                if (w.Has(24)) Description = JsonValue.Parse(Encoding.UTF8.GetString(DescriptionBytes));
            }
            catch (FormatException)
            {
                // The description is optional.
            }
            Types = Description["types"].IsNull ? null : Description["types"].ToDictionary(type => type.Text);
            if (Tables.Count(k => k.IsOfStructs) > BasicKinds) Array.ForEach(Tables, k => k.KeyMask = ExtendedKeyMask);
        }

        /// <summary>The match's id, with which others can join it.</summary>
        public string MatchId { get; }

        /// <summary>The player's number in this match.</summary>
        public uint Player { get; }

        /// <summary>The player's id, from their token.</summary>
        public string PlayerId { get; }

        /// <summary>The name that others see.</summary>
        public string Name { get; }

        /// <summary>The player's team, or 0.</summary>
        public uint Team { get; }

        /// <summary>Whether the player only watches.</summary>
        public bool IsSpectator { get; }

        /// <summary>The tick rate.</summary>
        public int TicksPerSecond { get; }

        /// <summary>How many ticks lie between two state frames.</summary>
        public int TicksPerFrame { get; }

        /// <summary>The name of the game.</summary>
        public string Game { get; }

        /// <summary>The Def.Version of the game that runs the match; 0 if the server does not say.</summary>
        public uint GameVersion { get; }

        /// <summary>The most bytes of a command: 1,024, or 16,384 in a game with Def.LargePayloads.</summary>
        public int CommandLimit { get; }

        /// <summary>Names the game's map at /v1/maps/HASH; empty if it has none.</summary>
        public string MapHash { get; }

        /// <summary>How many players fit into the match.</summary>
        public uint Seats { get; }

        /// <summary>The game's kinds of rows, followed by overtime.match and overtime.ack.</summary>
        public IReadOnlyList<Kind> Kinds => Tables;

        /// <summary>The fields of the input of a game written with structs, as in "x:f fire:b".</summary>
        internal string InputFields => Tables.Where(k => k.Name == "state").SelectMany(k => k.Columns)
            .FirstOrDefault(f => f.Name.StartsWith(InputMark, StringComparison.Ordinal))
            ?.Name[InputMark.Length..].Trim() ?? "";

        internal int IndexOf(string kind) => Array.FindIndex(Tables, k => k.Name == kind);

        /// <summary>Whether states that were read with another welcome are still valid.</summary>
        internal bool SameLayout(Welcome o) =>
            (MatchId, TicksPerSecond, TicksPerFrame, Tables.Length) ==
            (o.MatchId, o.TicksPerSecond, o.TicksPerFrame, o.Tables.Length) &&
            Tables.Zip(o.Tables, (a, b) => a.SameAs(b)).All(x => x);
    }

    /// <summary>A participant of the match.</summary>
    public sealed class Member
    {
        private readonly int flags;

        internal Member(Table e) => (Number, Name, Team, flags) = (e.U32(0), e.Text(1), e.U32(2), e.U8(3));

        /// <summary>Their number in this match.</summary>
        public uint Number { get; }

        /// <summary>The name to show.</summary>
        public string Name { get; }

        /// <summary>Their team, or 0.</summary>
        public uint Team { get; }

        /// <summary>Whether they are connected.</summary>
        public bool IsOnline => (flags & 1) != 0;

        /// <summary>Whether they are a bot.</summary>
        public bool IsBot => (flags & 2) != 0;

        /// <summary>Whether they only watch.</summary>
        public bool IsSpectator => (flags & 4) != 0;

        /// <summary>As on the wire.</summary>
        internal int Flags => flags;
    }

    /// <summary>Who has sent a reliable message.</summary>
    public enum MessageKind
    {
        /// <summary>The game logic.</summary>
        Game = 0,

        /// <summary>The server, with the result of a round.</summary>
        Result = 1,

        /// <summary>An operator, with a text.</summary>
        Operator = 2,
    }

    /// <summary>A reliable message. Each is delivered once, in order.</summary>
    public sealed class Message
    {
        internal Message(MessageKind kind, byte[] data, uint missed) => (Kind, Data, Missed) = (kind, data, missed);

        /// <summary>Who has sent it.</summary>
        public MessageKind Kind { get; }

        /// <summary>The content, which the receiver may keep.</summary>
        public ReadOnlyMemory<byte> Data { get; }

        /// <summary>The content as UTF-8.</summary>
        public string Text => Encoding.UTF8.GetString(Data.Span);

        /// <summary>
        /// How many earlier messages were lost: a server keeps a bounded number for an absent player.
        /// </summary>
        public uint Missed { get; }

        /// <summary>Whether prediction has delivered it to the generated Calls already.</summary>
        internal bool WasPredicted { get; set; }
    }
}
