package kontiki.node.cri;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import kontiki.node.cri.pb.ContainersGrpc;
import kontiki.node.cri.pb.KillTaskRequest;
import kontiki.node.cri.pb.StoredContainer;
import kontiki.node.cri.pb.StoredContainerRequest;
import kontiki.node.cri.pb.StoredContainerUpdate;
import kontiki.node.cri.pb.TasksGrpc;
import kontiki.node.cri.pb.WaitTaskRequest;

/**
 * A client for containerd's own services, which do to a container what its CRI plugin cannot. Other
 * container runtimes do not have them. Thread-safe.
 */
record ContainerdContainerClient(ManagedChannel channel) {
  void updateSpec(String id, UnaryOperator<byte[]> change) {
    var containers =
        within(CriConnection.QUERY_TIMEOUT_SECONDS, ContainersGrpc.newBlockingStub(channel));
    StoredContainer.Spec spec =
        containers
            .get(StoredContainerRequest.newBuilder().setId(id).build())
            .getContainer()
            .getSpec();
    ByteString changed = ByteString.copyFrom(change.apply(spec.getJson().toByteArray()));
    var _ =
        containers.update(
            StoredContainerUpdate.newBuilder()
                .setContainer(
                    StoredContainer.newBuilder()
                        .setId(id)
                        .setSpec(spec.toBuilder().setJson(changed)))
                .setUpdateMask(StoredContainerUpdate.Mask.newBuilder().addPaths("spec"))
                .build());
  }

  /**
   * Signals a container's first process, and waits until it has exited or the time is over.
   *
   * @return false if that was not possible, for example because the runtime is not containerd
   */
  boolean signalAndWait(String id, int signal, long timeoutSeconds) {
    try {
      var _ =
          within(CriConnection.QUERY_TIMEOUT_SECONDS, TasksGrpc.newBlockingStub(channel))
              .kill(KillTaskRequest.newBuilder().setContainerId(id).setSignal(signal).build());
      var _ =
          within(timeoutSeconds, TasksGrpc.newBlockingStub(channel))
              .wait(WaitTaskRequest.newBuilder().setContainerId(id).build());
      return true;
    } catch (StatusRuntimeException failure) {
      Status.Code code = failure.getStatus().getCode();
      if (code == Status.Code.CANCELLED || code == Status.Code.UNAVAILABLE) {
        throw failure;
      }
      return code == Status.Code.DEADLINE_EXCEEDED || code == Status.Code.NOT_FOUND;
    }
  }

  private static <S extends AbstractStub<S>> S within(long seconds, S stub) {
    return stub.withInterceptors(ContainerdSnapshotClient.criNamespace())
        .withDeadlineAfter(seconds, TimeUnit.SECONDS);
  }
}
