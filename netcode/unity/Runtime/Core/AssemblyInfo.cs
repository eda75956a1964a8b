#nullable enable
using System.Runtime.CompilerServices;

[assembly: InternalsVisibleTo("Overtime.Unity")]
