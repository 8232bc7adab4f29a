package kontiki.kvstore.server;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import kontiki.tests.support.ProcessImage;

/** The {@link ProcessImage} that member processes run from. */
final class MemberProcessImage {
  private static final ProcessImage IMAGE = new ProcessImage(MemberProcessImage::train);

  private static final List<String> OPTIONS =
      List.of(
          "-Djdk.virtualThreadScheduler.parallelism=32",
          "-XX:MaxDirectMemorySize=64m",
          "-XX:-UsePerfData");

  private MemberProcessImage() {}

  /** Returns the java command with its options, without the main class. */
  static List<String> java() throws IOException, InterruptedException {
    return withOptions(IMAGE.java());
  }

  private static List<String> withOptions(List<String> java) {
    return Stream.concat(java.stream(), OPTIONS.stream()).toList();
  }

  /** The first of three members records the classes that it loads until it exits. */
  private static void train(List<String> recording, List<String> plain, Path directory)
      throws IOException, InterruptedException {
    try (ProcessCluster cluster =
        new ProcessCluster(
            directory,
            directory,
            3,
            member -> withOptions(member == 1 ? recording : plain),
            List.of())) {
      cluster.startAll();
      cluster.awaitServing();
      cluster.terminate(1);
    }
  }
}
