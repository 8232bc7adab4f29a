package kontiki.chaos;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import kontiki.chaos.checker.CheckerVerdict;
import kontiki.chaos.cluster.ExternalEtcdChaosTarget;
import kontiki.chaos.workload.ChaosWorkloadKind;
import kontiki.chaos.workload.CompositeWorkload;
import kontiki.pki.transport.TlsIdentity;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/**
 * Implements {@code --endpoints}: runs against an existing store. Clients use keys under a per-run
 * prefix, which are deleted afterwards. No faults are injected.
 */
final class ChaosExternalEtcdOptions {
  private static final List<String> MANAGED_STORE_OPTIONS =
      List.of(
          "--members",
          "--faults",
          "--calm",
          "--executable",
          "--containers",
          "--target",
          "--max-pause");

  @Option(
      names = "--endpoints",
      required = true,
      split = ",",
      paramLabel = "HOST:PORT",
      description =
          "Check an existing store, one endpoint per member. No faults are injected; you can inject"
              + " your own. The run's keys are deleted afterwards.")
  private List<String> endpoints = List.of();

  @Option(
      names = "--cacert",
      required = true,
      paramLabel = "FILE",
      description = "CA certificate used to verify the members (PEM).")
  private Path caCertificate = Path.of("");

  @Option(
      names = "--cert",
      required = true,
      paramLabel = "FILE",
      description = "Client certificate (PEM).")
  private Path certificate = Path.of("");

  @Option(
      names = "--key",
      required = true,
      paramLabel = "FILE",
      description = "Client private key (PEM).")
  private Path key = Path.of("");

  @Option(
      names = "--until-eof",
      description = "With --endpoints, stop the clients early when standard input is closed.")
  private boolean untilEof;

  /** Throws IllegalArgumentException if an option cannot be used with {@code --endpoints}. */
  void check(ParseResult options) {
    for (String option : MANAGED_STORE_OPTIONS) {
      if (options.hasMatchedOption(option)) {
        throw new IllegalArgumentException(
            option + " only applies to a store that the run starts: omit it with --endpoints");
      }
    }
    if (options
        .matchedOptionValue("--workload", List.of())
        .contains(ChaosWorkloadKind.KUBERNETES.flag())) {
      throw new IllegalArgumentException(
          "the kubernetes workload compacts the store, so it cannot be used with --endpoints");
    }
  }

  List<CheckerVerdict> run(ChaosRun.Plan plan, CompositeWorkload work, PrintWriter out)
      throws IOException, InterruptedException {
    List<URI> members = endpoints.stream().map(ChaosExternalEtcdOptions::address).toList();
    TlsIdentity identity = TlsIdentity.load(certificate, key, caCertificate);
    var run = new ChaosRun(plan, out);
    if (untilEof) {
      Thread.ofPlatform().name("stdin").daemon().start(() -> stopAtEof(run));
    }
    try (var cluster = new ExternalEtcdChaosTarget(members, identity)) {
      try {
        return run.run(cluster, work);
      } finally {
        for (var kind : ChaosWorkloadKind.values()) {
          cluster.delete(ByteString.copyFromUtf8(kind.prefix(plan.seed())));
        }
      }
    }
  }

  private static void stopAtEof(ChaosRun run) {
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      run.stop();
    }
  }

  private static URI address(String endpoint) {
    return URI.create(endpoint.contains("://") ? endpoint : "https://" + endpoint);
  }
}
