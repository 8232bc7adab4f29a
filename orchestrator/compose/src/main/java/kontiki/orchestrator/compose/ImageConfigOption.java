package kontiki.orchestrator.compose;

import picocli.CommandLine.Option;

/**
 * The option of {@code up} and {@code run} for nodes that cannot report an image's configuration.
 */
final class ImageConfigOption {
  @Option(
      names = "--allow-unread-images",
      description =
          "Continue if no node can report what an image declares. The data in its VOLUME paths is"
              + " then lost whenever a container restarts.")
  boolean optional;
}
