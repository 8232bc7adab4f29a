import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.node.kubelet.image.ImageArchive;

/**
 * Builds a single-layer image: {@code Image NAME LAYER.tar IMAGE.tar}. The environment variable
 * COMMAND is the shell command that the image runs. It must not contain double quotes.
 */
class Image {
  public static void main(String[] arguments) throws IOException {
    String command = System.getenv("COMMAND");
    ImageArchive.of(
            arguments[0],
            Files.readAllBytes(Path.of(arguments[1])),
            "\"Env\":[\"PATH=/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/bin\"],\"WorkingDir\":\"/\""
                + (command == null ? "" : ",\"Cmd\":[\"sh\",\"-ec\",\"" + command + "\"]"))
        .writeTo(Path.of(arguments[2]));
  }
}
