package kontiki.orchestrator.cli.bench;

import picocli.CommandLine.Option;

/** The flags that set the kind, size and encoding of the benchmark's objects. */
final class ObjectOptions {
  private static final int MOST_TEXT = 1 << 20;

  @Option(
      names = "--kind",
      paramLabel = "KIND",
      defaultValue = "configmap",
      description =
          "${COMPLETION-CANDIDATES}; the pods are never scheduled (default: ${DEFAULT-VALUE}).")
  Objects.Kind kind = Objects.Kind.configmap;

  @Option(
      names = "--size",
      paramLabel = "BYTES",
      defaultValue = "100",
      description = "Extra payload in each object (default: ${DEFAULT-VALUE}).")
  int size;

  @Option(names = "--protobuf", description = "Use protobuf instead of JSON, as Go clients do.")
  boolean protobuf;

  Objects objects() {
    BenchOptions.check("--size", size, 0, MOST_TEXT);
    return new Objects(kind, size, protobuf);
  }
}
