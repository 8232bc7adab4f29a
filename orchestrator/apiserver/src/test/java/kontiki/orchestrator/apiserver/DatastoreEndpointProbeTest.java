package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import kontiki.kvstore.api.pb.AlarmRequest;
import kontiki.kvstore.api.pb.AlarmType;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.api.pb.StatusRequest;
import kontiki.orchestrator.apiserver.storage.DatastoreEndpointProbe;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.TlsIdentity;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class DatastoreEndpointProbeTest {
  @Test
  void reportsAlarmsAndStoppedMembers(@TempDir Path directory) throws IOException {
    Optional<Path> installed = EtcdProcess.installed();
    Assumptions.assumeTrue(
        installed.isPresent(), "skipped: no etcd on the PATH (package etcd-server)");
    PkiDirectory pki = EtcdProcess.createPki(directory);
    TlsIdentity identity = ApiServer.storeIdentity(TestApiServer.store(pki, List.of()));
    Function<URI, ManagedChannel> connector = one -> GrpcChannels.open(List.of(one), identity);
    List<URI> endpoints;
    try (EtcdProcess etcd = EtcdProcess.start(installed.get(), directory.resolve("etcd"), pki)) {
      endpoints = etcd.endpoints();
      ManagedChannel channel = connector.apply(endpoints.getFirst());
      var maintenance = MaintenanceGrpc.newBlockingStub(channel).withWaitForReady();
      long member =
          maintenance.status(StatusRequest.getDefaultInstance()).getHeader().getMemberId();
      var _ = maintenance.alarm(AlarmRequest.getDefaultInstance()); // waits for a leader
      assertThat(new DatastoreEndpointProbe(endpoints, connector).problems()).containsExactly("");

      var _ =
          maintenance.alarm(
              AlarmRequest.newBuilder()
                  .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                  .setMemberID(member)
                  .setAlarm(AlarmType.NOSPACE)
                  .build());
      channel.shutdownNow();
      assertThat(new DatastoreEndpointProbe(endpoints, connector).problems())
          .singleElement()
          .asString()
          .contains("NOSPACE");
    }
    assertThat(new DatastoreEndpointProbe(endpoints, connector).problems())
        .singleElement()
        .asString()
        .contains("does not respond");
  }
}
