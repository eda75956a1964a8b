#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;

namespace Overtime
{
    /// <summary>
    /// Checks a step function against steps that the Go game has recorded with gametest.Steps. Call it from a test, so
    /// that the copy of the movement rules cannot drift from the original.
    /// </summary>
    public static class StepVectors
    {
        /// <summary>Returns a description of the first step that differs, or null if all agree.</summary>
        /// <exception cref="FormatException">The text is not a file of step vectors.</exception>
        public static string? Check(string json, StepFunction step) => Check(json, _ => step, null);

        /// <inheritdoc cref="Check(string, StepFunction)"/>
        public static string? Check<T>(string json, StepFunction<T> step)
            where T : struct, IRow => Check(json, _ => Rows<T>.Untyped(step), default(T).FieldNames());

        internal static string? Check(string json, Func<Kind, StepFunction> bind, string[]? fieldNames)
        {
            var file = Json.ParseObject(json);
            Field[] fields = Items<string>(file, "fields").Select(name => new Field(name, 32, 1, 0)).ToArray();
            var kind = new Kind(file.GetValueOrDefault("kind") as string ?? "", fields);
            var rows = new RowList(kind, fieldNames == null ? null : new FieldMap(kind, fieldNames));
            StepFunction step = bind(kind);
            rows.Reserve(3);
            (Row row, Row before, Row after) = (rows.At(0), rows.At(1), rows.At(2));
            var compared = Items<string>(file, "compare");
            int number = 0;
            foreach (var vector in Items<Dictionary<string, object?>>(file, "steps"))
            {
                Items<double>(vector, "row").CopyTo(rows.Values, 0);
                Items<double>(vector, "before").CopyTo(rows.Values, rows.Width);
                Items<double>(vector, "after").CopyTo(rows.Values, 2 * rows.Width);
                double[] input = Items<double>(vector, "input");
                step(row, before, new Controls(
                    (short)input[0], (short)input[1], (short)input[2], (short)input[3], (ushort)input[4])
                    .WithExtra(input.Skip(5).Select(axis => (short)axis).ToArray()));
                if (compared.FirstOrDefault(name => row[name] != after[name]) is string field)
                {
                    return $"step {number}: {field} is {row[field]}, but the game has {after[field]} " +
                        $"(row {string.Join(" ", Items<double>(vector, "row"))}, input {string.Join(" ", input)})";
                }
                number++;
            }
            return null;
        }

        private static T[] Items<T>(Dictionary<string, object?> parent, string name) =>
            parent.GetValueOrDefault(name) is List<object?> { Count: > 0 } list && list.TrueForAll(x => x is T)
                ? list.Cast<T>().ToArray()
                : throw new FormatException($"the step vectors have no valid list \"{name}\"");
    }
}
