package kontiki.node.cri;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import kontiki.node.cri.CriException.Reason;
import kontiki.node.cri.pb.ContainerConfig;
import kontiki.node.cri.pb.ContainerStatusRequest;
import kontiki.node.cri.pb.ContainerStatusResponse;
import kontiki.node.cri.pb.CreateContainerRequest;
import kontiki.node.cri.pb.CreateContainerResponse;
import kontiki.node.cri.pb.PodSandboxConfig;
import kontiki.node.cri.pb.RemoveContainerRequest;
import kontiki.node.cri.pb.RemoveContainerResponse;
import kontiki.node.cri.pb.RunPodSandboxRequest;
import kontiki.node.cri.pb.RunPodSandboxResponse;
import kontiki.node.cri.pb.RuntimeServiceGrpc;
import kontiki.node.cri.pb.StartContainerRequest;
import kontiki.node.cri.pb.StartContainerResponse;
import kontiki.node.cri.pb.StopContainerRequest;
import kontiki.node.cri.pb.StopContainerResponse;
import kontiki.node.cri.pb.VersionRequest;
import kontiki.node.cri.pb.VersionResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CriClientTest {
  @TempDir Path directory;

  private static final class StubRuntimeService extends RuntimeServiceGrpc.RuntimeServiceImplBase {
    @Override
    public void version(VersionRequest request, StreamObserver<VersionResponse> observer) {
      observer.onNext(VersionResponse.newBuilder().setRuntimeName("test").build());
      observer.onCompleted();
    }

    @Override
    public void startContainer(
        StartContainerRequest request, StreamObserver<StartContainerResponse> observer) {
      observer.onError(Status.UNKNOWN.withDescription("no such binary").asRuntimeException());
    }

    @Override
    public void removeContainer(
        RemoveContainerRequest request, StreamObserver<RemoveContainerResponse> observer) {
      observer.onError(Status.NOT_FOUND.withDescription("gone").asRuntimeException());
    }
  }

  /** Responds to a call only when the test runs its entry in the queue. */
  private static final class SlowRuntimeService extends RuntimeServiceGrpc.RuntimeServiceImplBase {
    final BlockingQueue<Runnable> responses = new LinkedBlockingQueue<>();

    @Override
    public void runPodSandbox(
        RunPodSandboxRequest request, StreamObserver<RunPodSandboxResponse> observer) {
      respondLater(observer, RunPodSandboxResponse.getDefaultInstance());
    }

    @Override
    public void createContainer(
        CreateContainerRequest request, StreamObserver<CreateContainerResponse> observer) {
      respondLater(observer, CreateContainerResponse.getDefaultInstance());
    }

    @Override
    public void startContainer(
        StartContainerRequest request, StreamObserver<StartContainerResponse> observer) {
      respondLater(observer, StartContainerResponse.getDefaultInstance());
    }

    /** Responds at once. A stop first reads the container's stop signal from it. */
    @Override
    public void containerStatus(
        ContainerStatusRequest request, StreamObserver<ContainerStatusResponse> observer) {
      observer.onNext(ContainerStatusResponse.getDefaultInstance());
      observer.onCompleted();
    }

    @Override
    public void stopContainer(
        StopContainerRequest request, StreamObserver<StopContainerResponse> observer) {
      respondLater(observer, StopContainerResponse.getDefaultInstance());
    }

    private <T> void respondLater(StreamObserver<T> observer, T response) {
      responses.add(() -> {
        observer.onNext(response);
        observer.onCompleted();
      });
    }
  }

  @Test
  void interruptPreventsButDoesNotCancelCreationAndStart() throws Exception {
    Path socket = directory.resolve("runtime.sock");
    SlowRuntimeService service = new SlowRuntimeService();
    PodSandboxConfig sandbox = PodSandboxConfig.getDefaultInstance();
    List<Consumer<CriClient>> calls =
        List.of(
            client -> client.runPodSandbox(sandbox, ""),
            client -> client.createContainer("s", ContainerConfig.getDefaultInstance(), sandbox),
            client -> client.startContainer("c"));
    try (var _ = RunningServer.at(socket, service);
        CriClient client = CriClient.open(socket)) {
      for (Consumer<CriClient> call : calls) {
        FutureTask<Boolean> stillInterrupted =
            new FutureTask<>(() -> {
              call.accept(client);
              assertThatThrownBy(() -> call.accept(client))
                  .hasMessage("interrupted before the call was sent");
              return Thread.currentThread().isInterrupted();
            });
        Thread caller = Thread.startVirtualThread(stillInterrupted);
        Runnable response = service.responses.take();
        caller.interrupt();
        // The status is cleared once the caller has seen the interrupt and waits again.
        CriContract.await(() -> !caller.isInterrupted() || stillInterrupted.isDone());
        response.run();
        assertThat(stillInterrupted.get()).isTrue();
      }
    }
  }

  @Test
  void interruptCancelsStop() throws Exception {
    Path socket = directory.resolve("runtime.sock");
    SlowRuntimeService service = new SlowRuntimeService();
    try (var _ = RunningServer.at(socket, service);
        CriClient client = CriClient.open(socket)) {
      FutureTask<Boolean> stop = new FutureTask<>(() -> client.stopContainer("c", 30), true);
      Thread caller = Thread.startVirtualThread(stop);
      var _ = service.responses.take();
      caller.interrupt();
      assertThatThrownBy(stop::get).hasRootCauseInstanceOf(InterruptedException.class);
    }
  }

  @Test
  void reconnectsAfterRuntimeRestart() throws Exception {
    Path socket = directory.resolve("engine.sock");
    try (CriClient client = CriClient.open("unix://" + socket)) {
      assertThatThrownBy(client::version)
          .asInstanceOf(type(CriException.class))
          .extracting(CriException::reason)
          .isEqualTo(Reason.UNAVAILABLE);
      for (int restart = 0; restart < 2; restart++) {
        try (RunningServer runtime = RunningServer.at(socket, new StubRuntimeService())) {
          assertThat(versionWhenUp(client)).isEqualTo("test");
          assertThatThrownBy(() -> client.startContainer("c"))
              .hasMessage("no such binary")
              .asInstanceOf(type(CriException.class))
              .extracting(CriException::reason)
              .isEqualTo(Reason.FAILED);
          client.removeContainer("c");
          assertThatThrownBy(() -> client.stopContainer("c", 1))
              .asInstanceOf(type(CriException.class))
              .extracting(CriException::reason)
              .isEqualTo(Reason.UNIMPLEMENTED);
        }
      }
    }
  }

  @Test
  void rejectsEndpointThatIsNotUnixSocket() {
    assertThat(CriClient.socketPath("unix:///run/c.sock")).isEqualTo(Path.of("/run/c.sock"));
    assertThat(CriClient.socketPath("/run/c.sock")).isEqualTo(Path.of("/run/c.sock"));
    assertThatThrownBy(() -> CriClient.socketPath("tcp://1.2.3.4:5"))
        .hasMessageContaining("is not a unix socket");
  }

  private static String versionWhenUp(CriClient client) {
    String[] name = new String[1];
    CriContract.await(() -> {
      try {
        name[0] = client.version().getRuntimeName();
        return true;
      } catch (CriException notYet) {
        return false;
      }
    });
    return name[0];
  }

  private record RunningServer(Server server, MultiThreadIoEventLoopGroup loop, Path socket)
      implements AutoCloseable {
    static RunningServer at(Path socket, BindableService service) throws Exception {
      var loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
      Server server =
          NettyServerBuilder.forAddress(new DomainSocketAddress(socket.toFile()))
              .channelType(EpollServerDomainSocketChannel.class)
              .bossEventLoopGroup(loop)
              .workerEventLoopGroup(loop)
              .addService(service)
              .build()
              .start();
      return new RunningServer(server, loop, socket);
    }

    @Override
    public void close() throws Exception {
      server.shutdownNow().awaitTermination();
      var unused = loop.shutdownGracefully();
      Files.deleteIfExists(socket);
    }
  }
}
