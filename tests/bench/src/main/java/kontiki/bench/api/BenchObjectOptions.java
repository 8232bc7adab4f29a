package kontiki.bench.api;

import picocli.CommandLine.Option;

/** The flags that set the kind, size and encoding of the benchmark's objects. */
final class BenchObjectOptions {
  private static final int MAX_PAYLOAD_BYTES = 1 << 20;

  @Option(
      names = "--kind",
      paramLabel = "KIND",
      defaultValue = "configmap",
      description =
          "${COMPLETION-CANDIDATES}; the pods are never scheduled (default: ${DEFAULT-VALUE}).")
  BenchObjectFactory.Kind kind = BenchObjectFactory.Kind.configmap;

  @Option(
      names = "--size",
      paramLabel = "BYTES",
      defaultValue = "100",
      description = "Extra payload in each object (default: ${DEFAULT-VALUE}).")
  int size;

  @Option(names = "--protobuf", description = "Use protobuf instead of JSON, as Go clients do.")
  boolean protobuf;

  BenchObjectFactory objects() {
    ApiBenchOptions.check("--size", size, 0, MAX_PAYLOAD_BYTES);
    return new BenchObjectFactory(kind, size, protobuf);
  }
}
