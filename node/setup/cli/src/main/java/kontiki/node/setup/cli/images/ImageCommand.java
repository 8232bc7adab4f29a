package kontiki.node.setup.cli.images;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.base.cli.ClusterNames;
import kontiki.base.cli.GroupCommand;
import kontiki.base.cli.TextColumns;
import kontiki.base.platform.Platform;
import kontiki.base.platform.Terminal;
import kontiki.base.text.Units;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.cli.container.ClusterContainer;
import kontiki.node.setup.cli.container.ContainerFlags;
import kontiki.node.setup.host.images.HostImageStore;
import kontiki.node.setup.host.images.TaggedImageName;
import kontiki.node.setup.host.system.ProgressBar;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.supervisor.ClusterLocator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** {@code kontiki image}: manages the images of all nodes on this host. */
@Command(
    name = "image",
    mixinStandardHelpOptions = true,
    description = "Load, list and remove the images of all nodes on this host. Requires root.",
    subcommands = {ImageCommand.Load.class, ImageCommand.Ls.class, ImageCommand.Rm.class},
    footer = {
      "",
      "Examples:",
      "  sudo " + ProgramName.IN_HELP + " image load app.tar",
      "  sudo " + ProgramName.IN_HELP + " image ls",
      "  sudo " + ProgramName.IN_HELP + " image rm app:1"
    })
public final class ImageCommand extends GroupCommand {

  @Option(
      names = "--data-dir",
      scope = ScopeType.INHERIT,
      paramLabel = "DIR",
      description = "The data directory (default: the running cluster's).")
  private @Nullable Path dataDirectory;

  @Option(
      names = {ClusterNames.FLAG, "--cluster"},
      scope = ScopeType.INHERIT,
      paramLabel = "NAME",
      converter = ClusterNames.Converter.class,
      description = ClusterNames.HELP)
  private @Nullable String clusterName;

  private static @Nullable String clusterName(CommandSpec subcommand) {
    return ((ImageCommand) subcommand.parent().userObject()).clusterName;
  }

  private static HostImageStore open(CommandSpec subcommand) throws IOException {
    ImageCommand parent = (ImageCommand) subcommand.parent().userObject();
    Path directory = ClusterLocator.existingDirectory(parent.clusterName, parent.dataDirectory);
    ClusterSpec cluster =
        ClusterLocator.find(directory)
            .orElseThrow(() ->
                new IOException(
                    "there is no cluster in %s: start one with '%s up'"
                        .formatted(directory, ProgramName.NAME)));
    return HostImageStore.connect(cluster);
  }

  @Command(
      name = "load",
      description = {
        "Load images into all nodes on this host. Pods use a loaded image without pulling it,",
        "whatever their pull policy, and it is never garbage-collected."
      },
      footer = {
        "",
        "Examples:",
        "  sudo " + ProgramName.IN_HELP + " image load app.tar db.tar.gz",
        "  sudo " + ProgramName.IN_HELP + " image load app:1              from Docker or Podman",
        "  sudo " + ProgramName.IN_HELP + " image load oci.tar --tag app:1",
        "  " + ProgramName.IN_HELP + " image load --container app:1",
        "  podman save app:1 | sudo " + ProgramName.IN_HELP + " image load -"
      })
  static final class Load extends HostCommand {
    @Parameters(
        arity = "1..*",
        paramLabel = "ARCHIVE",
        description =
            "Output of 'docker save' or an OCI archive, plain or gzip; '-' for standard input; or"
                + " the name of an image in the local Docker or Podman.")
    private List<String> sources = List.of();

    @Option(
        names = {"--tag", "-t"},
        paramLabel = "NAME[:TAG]",
        description = "Use this name instead of the one in the archive. Repeatable.")
    private List<String> tags = List.of();

    @Option(
        names = "--name",
        paramLabel = "NAME[:TAG]",
        description = "The same as --tag, but refuses the name of a cluster.")
    private List<String> tagsOrClusters = List.of();

    @Mixin private ContainerFlags container = new ContainerFlags();

    /** In 'up' and other commands, --name selects a cluster, and the user may expect that here. */
    private void rejectClusterNames() throws IOException {
      for (String name : tagsOrClusters) {
        if (ClusterNames.isValid(name) && isCluster(name)) {
          throw usageError(
              ("%1$s is a cluster, but --name renames the image: load into that cluster with"
                      + " --cluster-name %1$s, or rename the image with --tag %1$s")
                  .formatted(name));
        }
      }
    }

    private boolean isCluster(String name) throws IOException {
      Optional<ClusterContainer> selected = container.select(name);
      return selected.isPresent()
          ? selected.get().exists()
          : ClusterLocator.find(ClusterLocator.dataDirectory(name, null)).isPresent();
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
      List<String> names = Stream.concat(tags.stream(), tagsOrClusters.stream()).toList();
      if (!names.isEmpty() && sources.size() > 1) {
        throw usageError("--tag works with one archive only");
      }
      if (sources.stream().anyMatch(String::isBlank)) {
        throw usageError("ARCHIVE must not be empty");
      }
      if (sources.contains("-") && Platform.terminal().isAttached(Terminal.STDIN)) {
        throw usageError("pipe an archive into 'image load -'");
      }
      if (clusterName(spec) == null) {
        rejectClusterNames();
      }
      List<String> full = names.stream().map(TaggedImageName::normalize).toList();
      Optional<ClusterContainer> selected = container.select(clusterName(spec));
      if (selected.isPresent()) {
        for (String source : new LinkedHashSet<>(sources)) {
          if (selected.get().loadImage(source, full) != 0) {
            return FAILED;
          }
        }
        return 0;
      }
      try (HostImageStore images = open(spec)) {
        for (String source : new LinkedHashSet<>(sources)) {
          List<String> warnings = new ArrayList<>();
          List<String> loaded;
          try (ProgressBar progress =
              new ProgressBar(err(), Platform.terminal().isAttached(Terminal.STDERR))) {
            loaded = images.load(source, full, System.in, progress, warnings::add);
          }
          warnings.forEach(this::warn);
          loaded.forEach(name -> out().println("Loaded " + name));
        }
      }
      return 0;
    }
  }

  @Command(
      name = "ls",
      aliases = "list",
      description = "List the images, and the nodes that have them.")
  static final class Ls extends HostCommand {
    @Mixin private ContainerFlags container = new ContainerFlags();

    @Override
    public Integer call() throws IOException, InterruptedException {
      Optional<ClusterContainer> selected = container.select(clusterName(spec));
      if (selected.isPresent()) {
        return selected.get().run("image ls", container.innerArguments());
      }
      List<HostImageStore.ImageRow> rows;
      try (HostImageStore images = open(spec)) {
        rows = images.list();
      }
      List<List<String>> table = new ArrayList<>();
      table.add(List.of("NAME", "ID", "SIZE", "SOURCE", "NODES"));
      for (HostImageStore.ImageRow row : rows) {
        String nodes = String.join(",", row.nodes());
        table.add(
            List.of(
                row.name(), row.id(), Units.formatSize(row.bytes()), row.source().label(), nodes));
      }
      new TextColumns(2, List.of(0, 12, 10, 8, 0)::get, column -> column == 2)
          .format(table)
          .forEach(out()::println);
      return 0;
    }
  }

  @Command(
      name = "rm",
      aliases = "remove",
      description = "Remove images from all nodes on this host.",
      footer = {"", "Example:", "  sudo " + ProgramName.IN_HELP + " image rm app:1 3f57d9401f8d"})
  static final class Rm extends HostCommand {
    @Parameters(arity = "1..*", paramLabel = "IMAGE", description = "A name, or an ID from 'ls'.")
    private List<String> names = List.of();

    @Option(
        names = {"-f", "--force"},
        description = "Also remove an image that is in use. Its containers keep running.")
    private boolean force;

    @Mixin private ContainerFlags container = new ContainerFlags();

    @Override
    public Integer call() throws IOException, InterruptedException {
      Optional<ClusterContainer> selected = container.select(clusterName(spec));
      if (selected.isPresent()) {
        return selected.get().run("image rm", container.innerArguments());
      }
      // An invalid argument stops the command before it removes anything.
      Map<String, String> byFullName = new LinkedHashMap<>();
      names.forEach(name -> byFullName.putIfAbsent(HostImageStore.normalize(name), name));
      try (HostImageStore images = open(spec)) {
        for (String name : byFullName.values()) {
          String nodes = String.join(", ", images.remove(name, force));
          out().println("Removed " + name + " from " + nodes);
        }
      }
      return 0;
    }
  }
}
