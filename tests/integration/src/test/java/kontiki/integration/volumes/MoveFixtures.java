package kontiki.integration.volumes;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.objects.volume.NodeDisk;
import org.jspecify.annotations.Nullable;

/** The API objects and responses of a {@link MoveHistory}. */
final class MoveFixtures {
  private MoveFixtures() {}

  static Node node(int number) {
    return new NodeBuilder()
        .withNewMetadata()
        .withName("n" + number)
        .endMetadata()
        .withNewStatus()
        .addNewAddress("n" + number, "InternalIP")
        .withNewDaemonEndpoints()
        .withNewKubeletEndpoint(10250)
        .endDaemonEndpoints()
        .endStatus()
        .build();
  }

  /** Its PVC has the same name. */
  static PersistentVolume boundVolume(String handle) {
    return new PersistentVolumeBuilder()
        .withNewMetadata()
        .withName(handle)
        .endMetadata()
        .withNewSpec()
        .withNewCsi()
        .withDriver(NodeDisk.DRIVER)
        .withVolumeHandle(handle)
        .endCsi()
        .withNewClaimRef()
        .withNamespace("default")
        .withName(handle)
        .endClaimRef()
        .endSpec()
        .withNewStatus()
        .withPhase("Bound")
        .endStatus()
        .build();
  }

  static final class Response implements ApiTransport.Answer {
    private final int status;
    private final InputStream body;

    Response(int status, byte[] body) {
      this.status = status;
      this.body = new ByteArrayInputStream(body);
    }

    @Override
    public int status() {
      return status;
    }

    @Override
    public @Nullable String header(String name) {
      return null;
    }

    @Override
    public InputStream body() {
      return body;
    }

    @Override
    public void close() {}
  }
}
