package kontiki.orchestrator.apiserver.options;

import java.nio.file.Path;
import java.time.Duration;
import kontiki.base.text.GoDurationParser;
import kontiki.orchestrator.apiserver.audit.AuditConfiguration;
import kontiki.orchestrator.apiserver.audit.AuditConfiguration.File;
import kontiki.orchestrator.apiserver.audit.AuditConfiguration.Mode;
import kontiki.orchestrator.apiserver.audit.AuditConfiguration.Webhook;
import kontiki.orchestrator.apiserver.outbound.WebhookKubeconfig;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Flags for audit logging. */
public final class AuditOptions {
  private static final int DEFAULT_MEGABYTES = 100;

  @Option(
      names = "--audit-policy-file",
      paramLabel = "FILE",
      description = "Audit policy file (an audit.k8s.io/v1 Policy).")
  private @Nullable Path policy;

  @Option(
      names = "--audit-log-path",
      paramLabel = "FILE",
      description = "Audit log file, with one JSON event per line; - for standard output.")
  private @Nullable Path log;

  @Option(
      names = "--audit-log-maxsize",
      paramLabel = "MEGABYTES",
      description = "Size at which the audit log is rotated. Default: 100.")
  private int maxMegabytes;

  @Option(
      names = "--audit-log-maxbackup",
      paramLabel = "N",
      description = "Number of rotated audit logs to keep. Default: all.")
  private int maxBackups;

  @Option(
      names = "--audit-log-maxage",
      paramLabel = "DAYS",
      description = "Days to keep rotated audit logs. Default: forever.")
  private int maxDays;

  @Option(
      names = "--audit-log-mode",
      paramLabel = "MODE",
      defaultValue = "blocking",
      description =
          "batch: write asynchronously, dropping events if the disk is too slow; blocking: write"
              + " before responding; blocking-strict: also reject requests that cannot be logged."
              + " Default: ${DEFAULT-VALUE}.")
  private String mode = "";

  @Option(
      names = "--audit-log-format",
      paramLabel = "FORMAT",
      defaultValue = "json",
      description = "Audit log format. Only json is supported.")
  private String format = "";

  @Option(
      names = "--audit-webhook-config-file",
      paramLabel = "FILE",
      description = "Kubeconfig file for the audit webhook.")
  private @Nullable Path webhook;

  @Option(
      names = "--audit-webhook-batch-max-wait",
      paramLabel = "DURATION",
      defaultValue = "30s",
      description =
          "How long to collect audit events before sending a batch. Default: ${DEFAULT-VALUE}.")
  private String batchMaxWait = "";

  /** Returns the audit configuration, or null if auditing is disabled. */
  public @Nullable AuditConfiguration audit() {
    if (!format.equals("json")) {
      throw new IllegalArgumentException(
          "--audit-log-format: \"" + format + "\" is not supported: use json");
    }
    if (policy == null && log == null && webhook == null) {
      return null;
    }
    if (policy == null || log == null && webhook == null) {
      throw new IllegalArgumentException(
          "--audit-policy-file must be used together with --audit-log-path,"
              + " --audit-webhook-config-file or both");
    }
    return new AuditConfiguration(
        ApiServerFlagParser.file("--audit-policy-file", policy),
        log == null ? null : file(log),
        webhook == null ? null : webhook(webhook));
  }

  private File file(Path path) {
    if (maxMegabytes < 0 || maxBackups < 0 || maxDays < 0) {
      throw new IllegalArgumentException(
          "--audit-log-maxsize, --audit-log-maxbackup and --audit-log-maxage must not be negative");
    }
    long megabytes = maxMegabytes == 0 ? DEFAULT_MEGABYTES : maxMegabytes;
    return new File(
        path,
        megabytes << 20,
        maxBackups,
        Duration.ofDays(maxDays),
        ApiServerFlagParser.parseOrFail("--audit-log-mode", mode, Mode::of));
  }

  private Webhook webhook(Path kubeconfig) {
    return new Webhook(
        ApiServerFlagParser.parseOrFail(
            "--audit-webhook-config-file", kubeconfig, WebhookKubeconfig::read),
        GoDurationParser.parseUnsigned("--audit-webhook-batch-max-wait", batchMaxWait));
  }
}
