#nullable enable
using System;
using System.Collections.Generic;

namespace Overtime
{
    /// <summary>The input for one tick, as it is sent.</summary>
    internal struct Sample
    {
        public uint Number, Tick;
        public uint Shown;    // the state tick on screen
        public byte Fraction; // of the way to the next state frame, in 1/256
        public Controls Input;    // as the game has given it
        public Controls Controls; // with the axes and buttons where the server expects them
    }

    /// <summary>
    /// Keeps samples and commands until the server has answered them, to send them again after a resume.
    /// </summary>
    internal sealed class Outbox
    {
        private const int MaxSamples = 128, MaxCommands = 64, MaxCommandBytes = 64 << 10;

        // Commands are paced, so that the server's rate limits never close the connection.
        private const double CommandsPerSecond = 50, CommandBytesPerSecond = 15_000, CommandOverhead = 16;
        private const double BurstSeconds = 1;

        private readonly List<Sample> samples = new(MaxSamples);
        private readonly List<byte[]> commands = new();
        private uint answeredSample, answeredCommand;
        private int sentSamples, sentCommands; // how many of each list the current connection has sent
        private double paidUntil;              // when the commands sent so far are within the rate
        private InputMap? inputMap;

        /// <summary>The unanswered samples, oldest first.</summary>
        public List<Sample> Samples => samples;

        /// <summary>The input that the server has answered last.</summary>
        public Controls Answered => LastAnswered.Input;

        /// <summary>Its sample, which has the number 0 if there is none.</summary>
        public Sample LastAnswered { get; private set; }

        /// <summary>Buttons that the server gets in addition to the player's.</summary>
        public ushort Buttons { get; set; }

        /// <summary>The number of the newest sample.</summary>
        public uint NewestSample => answeredSample + (uint)samples.Count;

        /// <summary>Whether the server has answered everything.</summary>
        public bool IsEmpty => samples.Count + commands.Count == 0;

        public bool HasCommands => commands.Count > 0;

        public bool HasUnsentSamples => sentSamples < samples.Count;

        /// <summary>How many commands have been added. Unlike their numbers on the wire, it never restarts.</summary>
        public long AddedCommands { get; private set; }

        /// <summary>Whether the command that made AddedCommands this number has left the outbox.</summary>
        public bool IsAnswered(long number) => number <= AddedCommands - commands.Count;

        /// <summary>Numbers and queues a sample. Returns false if the server has long stopped answering.</summary>
        public bool Add(Sample sample)
        {
            sample.Number = answeredSample + (uint)samples.Count + 1;
            if (samples.Count == MaxSamples) return false;
            samples.Add(Mapped(sample));
            return true;
        }

        /// <summary>Rearranges all input for the server, or sends it as it is if the map is null.</summary>
        public void Bind(InputMap? map)
        {
            inputMap = map;
            for (int i = 0; i < samples.Count; i++) samples[i] = Mapped(samples[i]);
        }

        /// <summary>Returns input as the server gets it.</summary>
        public Controls ForServer(Controls input)
        {
            Controls c = inputMap?.Apply(input) ?? input;
            return c.WithButtons(c.Buttons | Buttons);
        }

        public bool TryAdd(ReadOnlySpan<byte> command)
        {
            int bytes = command.Length;
            foreach (byte[] waiting in commands) bytes += waiting.Length;
            if (commands.Count == MaxCommands || bytes > MaxCommandBytes) return false;
            commands.Add(command.ToArray());
            AddedCommands++;
            return true;
        }

        public void Acknowledge(uint sample, uint command)
        {
            int n = (int)Math.Clamp((long)sample - answeredSample, 0, samples.Count);
            if (n > 0) LastAnswered = samples[n - 1];
            samples.RemoveRange(0, n);
            (answeredSample, sentSamples) = (Math.Max(answeredSample, sample), Math.Max(0, sentSamples - n));

            n = (int)Math.Clamp((long)command - answeredCommand, 0, commands.Count);
            commands.RemoveRange(0, n);
            (answeredCommand, sentCommands) = (Math.Max(answeredCommand, command), Math.Max(0, sentCommands - n));
        }

        /// <summary>
        /// Starts a connection. What the welcome does not answer is sent again, numbered on from there.
        /// </summary>
        public void Restart(Welcome welcome, bool sameSeat)
        {
            if (sameSeat) Acknowledge(welcome.Sample, welcome.Command);
            if (!sameSeat || answeredSample != welcome.Sample)
            {
                samples.Clear();
                LastAnswered = default;
            }
            (answeredSample, answeredCommand) = (welcome.Sample, welcome.Command);
            sentSamples = sentCommands = 0;
        }

        /// <summary>Returns another outbox with the same unanswered commands, and nothing else.</summary>
        public Outbox CopyCommands()
        {
            var copy = new Outbox { answeredCommand = answeredCommand };
            copy.commands.AddRange(commands);
            return copy;
        }

        /// <summary>Sends the remaining commands and a leave. The server's burst has room for a full outbox.</summary>
        public void SendLeave(Connection connection, Writer writer)
        {
            while (sentCommands < commands.Count) connection.Send(TakeCommand(writer, double.PositiveInfinity));
            connection.Send(writer.Leave());
        }

        /// <summary>Drops the commands that were meant for a seat which is lost.</summary>
        public void ClearCommands() => commands.Clear();

        /// <summary>Drops all that was meant for the match that the player is transferred from.</summary>
        public void Clear()
        {
            samples.Clear();
            commands.Clear();
            (LastAnswered, sentSamples, sentCommands) = (default, 0, 0);
        }

        /// <summary>The next message with samples, possibly none, and acknowledgements.</summary>
        public ReadOnlySpan<byte> TakeSamples(Writer writer, uint ackTick, uint ackMessage)
        {
            int count = Math.Min(samples.Count - sentSamples, Limits.Samples);
            sentSamples += count;
            return writer.Samples(samples, sentSamples - count, count, ackTick, ackMessage);
        }

        /// <summary>The next message with a command; empty if all are sent or the next has to wait.</summary>
        public ReadOnlySpan<byte> TakeCommand(Writer writer, double now)
        {
            if (sentCommands == commands.Count || paidUntil > now + BurstSeconds) return default;
            byte[] command = commands[sentCommands++];
            paidUntil = Math.Max(paidUntil, now) +
                Math.Max(1 / CommandsPerSecond, (command.Length + CommandOverhead) / CommandBytesPerSecond);
            return writer.Command(answeredCommand + (uint)sentCommands, command);
        }

        private Sample Mapped(Sample sample)
        {
            sample.Controls = ForServer(sample.Input);
            return sample;
        }
    }
}
