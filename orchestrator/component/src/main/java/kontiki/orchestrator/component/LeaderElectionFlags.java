package kontiki.orchestrator.component;

import java.time.Duration;
import java.util.Optional;
import kontiki.orchestrator.client.LeaderElector;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A picocli mixin with the leader election flags, named as in Kubernetes. */
public final class LeaderElectionFlags {
  private static final String DURATION = "DURATION";

  @Option(
      names = "--leader-elect",
      arity = "0..1",
      defaultValue = "true",
      fallbackValue = "true",
      paramLabel = "true|false",
      description = "Run only while holding the leader lease (default: true).")
  private boolean elect;

  @Option(
      names = "--leader-elect-lease-duration",
      defaultValue = "15s",
      paramLabel = DURATION,
      converter = DurationFlag.class,
      description = "How long standbys wait before taking over an unrenewed lease (default: 15s).")
  private Duration lease = Duration.ofSeconds(15);

  @Option(
      names = "--leader-elect-renew-deadline",
      defaultValue = "10s",
      paramLabel = DURATION,
      converter = DurationFlag.class,
      description =
          "How long the leader tries to renew the lease before stepping down (default: 10s).")
  private Duration renew = Duration.ofSeconds(10);

  @Option(
      names = "--leader-elect-retry-period",
      defaultValue = "2s",
      paramLabel = DURATION,
      converter = DurationFlag.class,
      description =
          "How long to wait between attempts to acquire or renew the lease (default: 2s).")
  private Duration retry = Duration.ofSeconds(2);

  @Option(
      names = "--leader-elect-resource-namespace",
      defaultValue = "kube-system",
      paramLabel = "NAMESPACE",
      description = "The namespace of the Lease object (default: kube-system).")
  private String namespace = "kube-system";

  @Option(
      names = "--leader-elect-resource-name",
      paramLabel = "NAME",
      description = "The name of the Lease object (default: the component's name in Kubernetes).")
  private @Nullable String name;

  @Option(
      names = "--leader-elect-identity",
      paramLabel = "NAME",
      description = {
        "The holder identity for the lease (default: the hostname plus a random suffix).",
        "A process that restarts with the same identity leads at once. Never run two with the same"
            + " one."
      })
  private @Nullable String identity;

  /** Called by picocli. */
  public LeaderElectionFlags() {}

  /** Returns the settings from the flags, with the given default name for the lease. */
  public ElectedProcess.Settings settings(String leaseName) {
    return new ElectedProcess.Settings(
        elect,
        namespace,
        name == null ? leaseName : name,
        Optional.ofNullable(identity),
        new LeaderElector.Timing(lease, renew, retry));
  }
}
