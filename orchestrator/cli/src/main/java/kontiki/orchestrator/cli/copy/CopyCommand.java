package kontiki.orchestrator.cli.copy;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.EmptyAsAbsent;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.stream.PodFinder;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl cp}: copies files to or from a container. */
@Command(
    name = "cp",
    description = {
      "Copy files to or from a container.",
      "This needs tar on this host, and sh and tar in the image. Symbolic links in the container"
          + " are skipped."
    },
    footer = {
      "",
      "Examples:",
      "  kontiki ctl cp db-0:/tmp/dump.sql dump.sql",
      "  kontiki ctl cp ./site shop/web-0:/srv -c nginx"
    })
public final class CopyCommand extends AbstractCtlCommand {
  private static final Pattern REMOTE =
      Pattern.compile("(?s)(?:([^.:/][^:/]*)/)?([^.:/][^:/]*):(.*)");

  @Parameters(
      index = "0",
      paramLabel = "SOURCE",
      description = "[NAMESPACE/]POD:PATH, or a local path.")
  private String source = "";

  @Parameters(
      index = "1",
      paramLabel = "TARGET",
      description = "A local path, or [NAMESPACE/]POD:PATH.")
  private String target = "";

  @Option(
      names = {"-c", "--container"},
      converter = EmptyAsAbsent.class,
      paramLabel = "NAME",
      description = "The container (default: the first).")
  private @Nullable String container;

  @Override
  public Integer call() throws IOException, InterruptedException {
    boolean download = isRemote(source);
    Matcher remote = REMOTE.matcher(download ? source : target);
    String local = download ? target : source;
    if (download == isRemote(target)
        || !remote.matches()
        || remote.group(3).isEmpty()
        || local.isEmpty()) {
      throw usageError("expected one POD:PATH and one local path");
    }
    if (local.contains(":") && !local.startsWith(".") && !new File(local).isAbsolute()) {
      throw usageError(
          "%s is not [NAMESPACE/]POD:PATH: if it is a local path, start it with ./"
              .formatted(local));
    }
    // A relative path starts at the container's working directory.
    String path = (remote.group(3).startsWith("/") ? "" : "./") + remote.group(3);
    try (CtlApiConnection session = cluster.open()) {
      String namespace = Objects.requireNonNullElse(remote.group(1), session.namespace());
      CtlFetchedObject pod =
          CtlFetchedObject.get(session, ResourceDiscovery.PODS, namespace, remote.group(2));
      PodFinder.requireNotCompleted(pod);
      String name = container == null ? PodFinder.defaultContainer(pod, err()::println) : container;
      FileCopier copier = new FileCopier(ContainerShell.of(session, pod, name), false);
      if (download) {
        copier.downloadWithoutLinks(
            path,
            Path.of(local),
            link -> err().println("Warning: skipped the symbolic link " + link));
      } else {
        copier.upload(local.equals("-") ? "./-" : local, path, false);
      }
      return 0;
    }
  }

  /** On Windows, C:\data is a local path. */
  private static boolean isRemote(String argument) {
    return REMOTE.matcher(argument).matches() && !new File(argument).isAbsolute();
  }
}
