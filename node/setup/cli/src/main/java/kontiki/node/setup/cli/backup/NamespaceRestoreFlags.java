package kontiki.node.setup.cli.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.restore.BackupSource;
import kontiki.node.setup.maintenance.backup.restore.ClaimRestorer;
import kontiki.node.setup.maintenance.backup.restore.NamespaceContent;
import kontiki.node.setup.maintenance.backup.restore.NamespaceRestorer;
import kontiki.node.setup.maintenance.backup.restore.VolumeOptions;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.orchestrator.client.ApiClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A picocli mixin with the flags of {@code backup restore} for a namespace or a PVC. */
final class NamespaceRestoreFlags {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAME",
      description = "Restore only this namespace, into the running cluster.")
  private @Nullable String namespace;

  @Option(
      names = "--pvc",
      paramLabel = "NAME",
      description =
          "With --namespace: restore only this PVC. If it exists, its data is replaced, and its"
              + " pods are deleted.")
  private @Nullable String claim;

  @Option(
      names = "--kept-volumes",
      description =
          "With --namespace: prefer the data that the nodes still keep of the deleted namespace.")
  private boolean keptVolumes;

  @Option(
      names = "--as",
      paramLabel = "NAME",
      description = "With --namespace: the name of the new namespace, or PVC (default: the same).")
  private @Nullable String newName;

  @Option(
      names = "--to-node",
      paramLabel = "[OLD=]NEW",
      description = "With --namespace: the node for all volumes, or for those of OLD. Repeatable.")
  private List<String> newNodes = List.of();

  boolean isGiven() {
    return namespace != null;
  }

  /** Throws a usage error if these flags are invalid, or contradict each other. */
  void check() {
    if (namespace == null && (newName != null || !newNodes.isEmpty())) {
      throw usageError("--as and --to-node need --namespace");
    }
    if (namespace == null && (claim != null || keptVolumes)) {
      throw usageError("--pvc and --kept-volumes need --namespace");
    }
    if (keptVolumes && (claim != null || newName != null)) {
      throw usageError("--kept-volumes restores a whole namespace under its own name");
    }
    for (String name :
        Stream.of(namespace, claim == null ? newName : null).filter(Objects::nonNull).toList()) {
      if (!name.matches("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?")) {
        throw usageError("'" + name + "' is not the name of a namespace");
      }
    }
    for (String name : Stream.of(claim, newName).filter(Objects::nonNull).toList()) {
      if (!name.matches("[a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?")) {
        throw usageError("'" + name + "' is not the name of a PVC");
      }
    }
    if (newNodes.stream().anyMatch(one -> !one.matches("([a-z0-9.-]+=)?[a-z0-9][a-z0-9.-]*"))) {
      throw usageError("--to-node takes a node's name, or OLD=NEW");
    }
  }

  private ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  /**
   * Restores the namespace or PVC into the running cluster.
   *
   * @param work an empty directory for temporary files
   */
  void restore(HostCommand command, ClusterSpec cluster, BackupSource backup, Path work)
      throws IOException {
    String name = Objects.requireNonNull(namespace);
    StepPrinter printer = new StepPrinter(command.out());
    Map<String, String> nodes = new HashMap<>();
    for (String move : newNodes) {
      int equals = move.indexOf('=');
      nodes.put(move.substring(0, Math.max(0, equals)), move.substring(equals + 1));
    }
    try (ApiClient api = KubeconfigGenerator.connectAsAdmin(cluster)) {
      BackupContext context = BackupCommand.context(cluster, api, printer::step);
      NamespaceContent content =
          NamespaceContent.read(
              backup.extract(Files.createDirectory(work.resolve("cluster"))), name);
      if (claim != null) {
        if (!(backup instanceof BackupSource.Whole whole)) {
          throw new IOException(backup + " has no volumes: name the destination of full backups");
        }
        var request =
            new ClaimRestorer.Request(
                name, claim, Objects.requireNonNullElse(newName, claim), nodes);
        String origin = new ClaimRestorer(context, whole, request).run(content).backup();
        command
            .out()
            .printf("PVC %s/%s is restored from backup %s.%n", name, request.target(), origin);
        return;
      }
      var request =
          new NamespaceRestorer.Request(
              name,
              Objects.requireNonNullElse(newName, name),
              new VolumeOptions(nodes, keptVolumes));
      if (command.reportProblems(new NamespaceRestorer(context, backup, content, request).run())) {
        throw new IOException(
            "the rest is restored, and the pods of a missing volume wait for it: fix the causes,"
                + " and run this again");
      }
      command
          .out()
          .printf("Namespace %s is restored from backup %s.%n", request.target(), backup.id());
    }
  }
}
