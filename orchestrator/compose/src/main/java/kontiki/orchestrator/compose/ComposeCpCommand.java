package kontiki.orchestrator.compose;

import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.cli.copy.FileCopier;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.run.ProjectClient;
import kontiki.orchestrator.compose.run.ServicePod;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki compose cp}: copies files to or from a service's containers. */
@Command(
    name = "cp",
    description = {
      "Copy files from a running container, or to all replicas of a service.",
      "This needs tar on this host, and sh and tar in the image."
    },
    footer = {
      "",
      "Examples:",
      "  kontiki compose cp db:/tmp/dump.sql .",
      "  kontiki compose cp ./site/. web:/srv/www"
    })
final class ComposeCpCommand extends AbstractComposeCommand {
  /** A local path with a colon must be absolute, or start with a dot. */
  private static final Pattern REMOTE = Pattern.compile("(?s)([^.:/][^:/]*):(.*)");

  @Mixin private final KubeconfigOptions kubeconfig = new KubeconfigOptions();

  @Option(names = "--index", paramLabel = "N", description = "Only this replica, counted from 1.")
  private int index;

  @Option(
      names = {"-L", "--follow-link"},
      description = "If the source is a symbolic link, copy its target.")
  private boolean followLink;

  @Parameters(
      index = "0",
      paramLabel = "SOURCE",
      description = "SERVICE:PATH, a local path, or - for a tar archive on standard input.")
  private String source = "";

  @Parameters(
      index = "1",
      paramLabel = "TARGET",
      description = "SERVICE:PATH, a local path, or - for a tar archive on standard output.")
  private String target = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    Matcher from = REMOTE.matcher(source);
    Matcher to = REMOTE.matcher(target);
    boolean download = isRemote(from, source);
    if (source.isEmpty() || target.isEmpty() || download == isRemote(to, target)) {
      throw new ComposeException("expected one SERVICE:PATH and one local path");
    }
    try (ProjectClient client = connect(kubeconfig, projectName())) {
      List<ServicePod> pods = ServicePod.running(client, (download ? from : to).group(1), index);
      if (download) {
        new FileCopier(pods.getFirst().shell(), followLink)
            .download(absolute(from.group(2)), target);
        return 0;
      }
      if (source.equals("-") && pods.size() > 1) {
        throw new ComposeException("standard input can be copied to only one replica; add --index");
      }
      for (ServicePod pod : pods) {
        new FileCopier(pod.shell(), followLink).upload(source, absolute(to.group(2)), true);
      }
      return 0;
    }
  }

  /** As in Docker, a path in a container is relative to its root. */
  private static String absolute(String path) {
    return path.startsWith("/") ? path : "/" + path;
  }

  /** On Windows, C:\data is a local path. */
  private static boolean isRemote(Matcher remote, String argument) {
    return remote.matches() && !new File(argument).isAbsolute();
  }
}
