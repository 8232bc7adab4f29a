package kontiki.orchestrator.apiserver.options;

import java.net.URI;
import java.nio.file.Path;
import kontiki.base.tracing.Tracer;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.tracing.TracingSettings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flag that turns on OpenTelemetry tracing. */
public final class TracingOptions {
  private static final String FLAG = "--tracing-config-file";
  private static final String RATE = "samplingRatePerMillion";

  @Option(
      names = FLAG,
      paramLabel = "PATH",
      description = "TracingConfiguration that sends spans to an OpenTelemetry collector.")
  private String file = "";

  /** Returns null if tracing is off. */
  public @Nullable TracingSettings settings() {
    return file.isEmpty()
        ? null
        : ApiServerFlagParser.parseOrFail(
            FLAG, ApiServerFlagParser.readFile(FLAG, Path.of(file)), TracingOptions::parse);
  }

  private static TracingSettings parse(byte[] text) {
    JsonObject document =
        ApiServerConfigParser.read(text, "TracingConfiguration", "endpoint", RATE);
    long rate = ApiServerConfigParser.field(document, RATE, Long.class, 0L);
    if (rate < 0 || rate > Tracer.MILLION) {
      throw ApiServerConfigParser.invalidField(RATE, "must be between 0 and " + Tracer.MILLION);
    }
    String endpoint =
        ApiServerConfigParser.field(document, "endpoint", String.class, "localhost:4317");
    boolean isSocket = endpoint.startsWith("unix:///");
    URI address =
        ApiServerFlagParser.uri(
            "endpoint", isSocket ? endpoint : "http://" + endpoint.replaceFirst("^dns:///", ""));
    if (!isSocket
        && (address.getPort() < 1 || address.getPort() > 65_535 || !address.getPath().isEmpty())) {
      throw ApiServerConfigParser.invalidField("endpoint", "must be HOST:PORT or unix:///PATH");
    }
    return new TracingSettings(address, rate);
  }
}
