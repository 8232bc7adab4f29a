package kontiki.node.setup.cli.aot;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.node.cri.pb.Container;
import kontiki.node.cri.pb.ContainerState;
import kontiki.node.cri.pb.ContainerStatus;
import kontiki.node.cri.pb.ContainerStatusRequest;
import kontiki.node.cri.pb.ContainerStatusResponse;
import kontiki.node.cri.pb.CreateContainerRequest;
import kontiki.node.cri.pb.CreateContainerResponse;
import kontiki.node.cri.pb.Image;
import kontiki.node.cri.pb.ImageServiceGrpc;
import kontiki.node.cri.pb.ImageStatusRequest;
import kontiki.node.cri.pb.ImageStatusResponse;
import kontiki.node.cri.pb.ListContainersRequest;
import kontiki.node.cri.pb.ListContainersResponse;
import kontiki.node.cri.pb.ListImagesRequest;
import kontiki.node.cri.pb.ListImagesResponse;
import kontiki.node.cri.pb.ListPodSandboxRequest;
import kontiki.node.cri.pb.ListPodSandboxResponse;
import kontiki.node.cri.pb.PodSandbox;
import kontiki.node.cri.pb.PodSandboxNetworkStatus;
import kontiki.node.cri.pb.PodSandboxState;
import kontiki.node.cri.pb.PodSandboxStatus;
import kontiki.node.cri.pb.PodSandboxStatusRequest;
import kontiki.node.cri.pb.PodSandboxStatusResponse;
import kontiki.node.cri.pb.RemoveContainerRequest;
import kontiki.node.cri.pb.RemoveContainerResponse;
import kontiki.node.cri.pb.RemovePodSandboxRequest;
import kontiki.node.cri.pb.RemovePodSandboxResponse;
import kontiki.node.cri.pb.RunPodSandboxRequest;
import kontiki.node.cri.pb.RunPodSandboxResponse;
import kontiki.node.cri.pb.RuntimeCondition;
import kontiki.node.cri.pb.RuntimeServiceGrpc;
import kontiki.node.cri.pb.RuntimeStatus;
import kontiki.node.cri.pb.StartContainerRequest;
import kontiki.node.cri.pb.StartContainerResponse;
import kontiki.node.cri.pb.StatusRequest;
import kontiki.node.cri.pb.StatusResponse;
import kontiki.node.cri.pb.StopContainerRequest;
import kontiki.node.cri.pb.StopContainerResponse;
import kontiki.node.cri.pb.StopPodSandboxRequest;
import kontiki.node.cri.pb.StopPodSandboxResponse;
import kontiki.node.cri.pb.VersionRequest;
import kontiki.node.cri.pb.VersionResponse;

/**
 * A fake CRI runtime that runs nothing and reports every image as present. It lets the kubelet's
 * AOT cache be recorded on a host without a container runtime. Thread-safe.
 */
final class FakeCriServer implements AutoCloseable {
  private static final String NAME = "pretended";
  private static final long CREATED_AT = 1;

  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
  private final Server server;

  FakeCriServer(Path socket) throws IOException {
    server =
        NettyServerBuilder.forAddress(new DomainSocketAddress(socket.toFile()))
            .channelType(EpollServerDomainSocketChannel.class)
            .bossEventLoopGroup(loop)
            .workerEventLoopGroup(loop)
            .directExecutor()
            .addService(new FakeRuntimeService())
            .addService(new FakeImageService())
            .build()
            .start();
  }

  @Override
  public void close() {
    server.shutdownNow();
    var _ = loop.shutdownGracefully();
  }

  private static <T> void respond(StreamObserver<T> observer, T value) {
    observer.onNext(value);
    observer.onCompleted();
  }

  private static final class FakeImageService extends ImageServiceGrpc.ImageServiceImplBase {
    @Override
    public void listImages(ListImagesRequest request, StreamObserver<ListImagesResponse> observer) {
      respond(observer, ListImagesResponse.getDefaultInstance());
    }

    @Override
    public void imageStatus(
        ImageStatusRequest request, StreamObserver<ImageStatusResponse> observer) {
      String name = request.getImage().getImage();
      Image image = Image.newBuilder().setId(name).addRepoTags(name).setSize(1).build();
      respond(observer, ImageStatusResponse.newBuilder().setImage(image).build());
    }
  }

  private static final class FakeRuntimeService extends RuntimeServiceGrpc.RuntimeServiceImplBase {
    private final Map<String, PodSandbox> sandboxes = new ConcurrentHashMap<>();
    private final Map<String, Container> containers = new ConcurrentHashMap<>();

    @Override
    public void version(VersionRequest request, StreamObserver<VersionResponse> observer) {
      respond(
          observer,
          VersionResponse.newBuilder()
              .setRuntimeName(NAME)
              .setRuntimeVersion("1")
              .setRuntimeApiVersion("v1")
              .build());
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
      RuntimeStatus.Builder status = RuntimeStatus.newBuilder();
      for (String condition : new String[] {"RuntimeReady", "NetworkReady"}) {
        status.addConditions(RuntimeCondition.newBuilder().setType(condition).setStatus(true));
      }
      respond(observer, StatusResponse.newBuilder().setStatus(status).build());
    }

    @Override
    public void runPodSandbox(
        RunPodSandboxRequest request, StreamObserver<RunPodSandboxResponse> observer) {
      String id = request.getConfig().getMetadata().getUid();
      sandboxes.put(
          id,
          PodSandbox.newBuilder()
              .setId(id)
              .setMetadata(request.getConfig().getMetadata())
              .setState(PodSandboxState.SANDBOX_READY)
              .setCreatedAt(CREATED_AT)
              .putAllLabels(request.getConfig().getLabelsMap())
              .putAllAnnotations(request.getConfig().getAnnotationsMap())
              .build());
      respond(observer, RunPodSandboxResponse.newBuilder().setPodSandboxId(id).build());
    }

    @Override
    public void podSandboxStatus(
        PodSandboxStatusRequest request, StreamObserver<PodSandboxStatusResponse> observer) {
      PodSandbox sandbox = sandboxes.get(request.getPodSandboxId());
      if (sandbox == null) {
        observer.onError(Status.NOT_FOUND.asRuntimeException());
        return;
      }
      PodSandboxStatus status =
          PodSandboxStatus.newBuilder()
              .setId(sandbox.getId())
              .setMetadata(sandbox.getMetadata())
              .setState(sandbox.getState())
              .setCreatedAt(CREATED_AT)
              .setNetwork(PodSandboxNetworkStatus.newBuilder().setIp("10.244.0.2"))
              .putAllLabels(sandbox.getLabelsMap())
              .putAllAnnotations(sandbox.getAnnotationsMap())
              .build();
      respond(observer, PodSandboxStatusResponse.newBuilder().setStatus(status).build());
    }

    @Override
    public void listPodSandbox(
        ListPodSandboxRequest request, StreamObserver<ListPodSandboxResponse> observer) {
      respond(
          observer, ListPodSandboxResponse.newBuilder().addAllItems(sandboxes.values()).build());
    }

    @Override
    public void stopPodSandbox(
        StopPodSandboxRequest request, StreamObserver<StopPodSandboxResponse> observer) {
      sandboxes.computeIfPresent(
          request.getPodSandboxId(),
          (id, current) -> current.toBuilder().setState(PodSandboxState.SANDBOX_NOTREADY).build());
      respond(observer, StopPodSandboxResponse.getDefaultInstance());
    }

    @Override
    public void removePodSandbox(
        RemovePodSandboxRequest request, StreamObserver<RemovePodSandboxResponse> observer) {
      sandboxes.remove(request.getPodSandboxId());
      respond(observer, RemovePodSandboxResponse.getDefaultInstance());
    }

    @Override
    public void createContainer(
        CreateContainerRequest request, StreamObserver<CreateContainerResponse> observer) {
      String id = request.getPodSandboxId() + "-" + request.getConfig().getMetadata().getName();
      containers.put(
          id,
          Container.newBuilder()
              .setId(id)
              .setPodSandboxId(request.getPodSandboxId())
              .setMetadata(request.getConfig().getMetadata())
              .setImage(request.getConfig().getImage())
              .setImageRef(request.getConfig().getImage().getImage())
              .setState(ContainerState.CONTAINER_CREATED)
              .setCreatedAt(CREATED_AT)
              .putAllLabels(request.getConfig().getLabelsMap())
              .putAllAnnotations(request.getConfig().getAnnotationsMap())
              .build());
      respond(observer, CreateContainerResponse.newBuilder().setContainerId(id).build());
    }

    private void setState(String id, ContainerState state) {
      containers.computeIfPresent(
          id, (name, current) -> current.toBuilder().setState(state).build());
    }

    @Override
    public void startContainer(
        StartContainerRequest request, StreamObserver<StartContainerResponse> observer) {
      setState(request.getContainerId(), ContainerState.CONTAINER_RUNNING);
      respond(observer, StartContainerResponse.getDefaultInstance());
    }

    @Override
    public void stopContainer(
        StopContainerRequest request, StreamObserver<StopContainerResponse> observer) {
      setState(request.getContainerId(), ContainerState.CONTAINER_EXITED);
      respond(observer, StopContainerResponse.getDefaultInstance());
    }

    @Override
    public void removeContainer(
        RemoveContainerRequest request, StreamObserver<RemoveContainerResponse> observer) {
      containers.remove(request.getContainerId());
      respond(observer, RemoveContainerResponse.getDefaultInstance());
    }

    @Override
    public void listContainers(
        ListContainersRequest request, StreamObserver<ListContainersResponse> observer) {
      respond(
          observer,
          ListContainersResponse.newBuilder().addAllContainers(containers.values()).build());
    }

    @Override
    public void containerStatus(
        ContainerStatusRequest request, StreamObserver<ContainerStatusResponse> observer) {
      Container container = containers.get(request.getContainerId());
      if (container == null) {
        observer.onError(Status.NOT_FOUND.asRuntimeException());
        return;
      }
      ContainerStatus status =
          ContainerStatus.newBuilder()
              .setId(container.getId())
              .setMetadata(container.getMetadata())
              .setState(container.getState())
              .setCreatedAt(CREATED_AT)
              .setStartedAt(CREATED_AT)
              .setImage(container.getImage())
              .setImageRef(container.getImageRef())
              .putAllLabels(container.getLabelsMap())
              .putAllAnnotations(container.getAnnotationsMap())
              .build();
      respond(observer, ContainerStatusResponse.newBuilder().setStatus(status).build());
    }
  }
}
