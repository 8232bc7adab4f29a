package kontiki.node.kubelet.move;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import kontiki.base.files.DurableFiles;
import kontiki.node.kubelet.csi.NodeDiskUse;
import kontiki.node.kubelet.volume.MoveDirectory;
import kontiki.node.kubelet.volume.VolumeDiskReporter;
import kontiki.pki.ca.Pem;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.ServerVerification;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.UpgradedConnection;

/**
 * The real effects of a move.
 *
 * @param client has the certificate with which the kubelet authenticates as its node
 * @param server has the CA of the kubelets' serving certificates
 */
public record LinuxMoveHost(
    Path rootDir, TlsIdentity client, TlsIdentity server, VolumeDiskReporter disk)
    implements MoveHost {
  @Override
  public boolean isInUse(String handle) throws IOException {
    return NodeDiskUse.list(rootDir).stream().anyMatch(use -> use.handle().equals(handle));
  }

  @Override
  public void requireTools() throws IOException {
    Rsync.requireInstalled();
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    DurableFiles.sync(directory);
  }

  @Override
  public void syncFilesystem(Path directory) throws IOException {
    Rsync.syncFilesystem(directory);
  }

  @Override
  public Receiver receiver(MoveDirectory directory) {
    return new VolumeReceiver(
        directory.path(), (source, isLast) -> connect(source, directory, isLast), disk);
  }

  @Override
  public void start(FutureTask<?> task) {
    Thread.ofVirtual().name("volume-move").start(task);
  }

  private VolumeReceiver.Connection connect(String source, MoveDirectory directory, boolean isLast)
      throws IOException {
    URI url =
        URI.create(
            "https://%s/volumecopy/%s?move=%s&last=%s"
                .formatted(source, directory.handle(), directory.moveId(), isLast));
    String cas = server.trustAnchors().stream().map(Pem::encode).collect(Collectors.joining());
    UpgradedConnection connection;
    try (HttpsClient nodes =
        HttpsClient.createForServer(client, new ServerVerification(null, cas))) {
      connection = nodes.upgrade(new UpgradedConnection.Request("GET", url, VolumeSender.UPGRADE));
    }
    if (!connection.isUpgraded()) {
      try (connection) {
        String reason = new String(connection.readBody(), StandardCharsets.UTF_8);
        throw new IOException(
            "%s responds with %d: %s".formatted(source, connection.status(), reason.strip()));
      }
    }
    return new VolumeReceiver.Connection(connection.in(), connection.out(), connection);
  }
}
