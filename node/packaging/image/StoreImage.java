import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.node.kubelet.image.ImageArchive;

/** Makes the image of the store: {@code StoreImage VERSION LAYER IMAGE}, two files of tar. */
class StoreImage {
  public static void main(String[] arguments) throws IOException {
    ImageArchive.of(
            "docker.io/kontiki/etcd:" + arguments[0],
            Files.readAllBytes(Path.of(arguments[1])),
            "\"Env\":[\"PATH=/usr/local/bin:/usr/bin:/bin\"],\"Cmd\":[\"/usr/local/bin/etcd\"],"
                + "\"WorkingDir\":\"/\",\"ExposedPorts\":{\"2379/tcp\":{},\"2380/tcp\":{}}")
        .writeTo(Path.of(arguments[2]));
  }
}
