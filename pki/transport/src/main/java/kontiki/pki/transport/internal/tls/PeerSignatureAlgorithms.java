package kontiki.pki.transport.internal.tls;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import com.google.common.util.concurrent.Uninterruptibles;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.ReferenceCountedOpenSslContext;
import io.netty.util.internal.PlatformDependent;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import kontiki.pki.ca.PkiException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes BoringSSL accept peers with Ed25519 and P-521 keys, which it implements but does not offer
 * by default. Netty has no option for that, and its library does not export the function, so this
 * class finds it in the library's symbol table. See docs/decisions/0065-ed25519.md. Thread-safe.
 */
public final class PeerSignatureAlgorithms {
  private static final Logger LOG = LoggerFactory.getLogger(PeerSignatureAlgorithms.class);

  static final String SETTER = "SSL_CTX_set_verify_algorithm_prefs";
  static final String EXPORTED = "JNI_OnLoad_netty_tcnative";

  /** BoringSSL's defaults, with P-521 (0x0603) and Ed25519 (0x0807). See RFC 8446, 4.2.3. */
  private static final short[] ALGORITHMS = {
    0x0403, 0x0804, 0x0401, 0x0503, 0x0805, 0x0501, 0x0806, 0x0601, 0x0603, 0x0807, 0x0201
  };

  /** Linking generates dozens of classes, but does not need the function's address. */
  private static final FutureTask<MethodHandle> DOWNCALL =
      new FutureTask<>(() ->
          Linker.nativeLinker()
              .downcallHandle(FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG)));

  private record Setter(MethodHandle handle, MemorySegment address) {
    static final @Nullable Setter INSTANCE = link();
  }

  private PeerSignatureAlgorithms() {}

  /** Starts linking on another thread. Call this before BoringSSL is loaded. */
  public static void prepare() {
    if (!Boolean.getBoolean("io.netty.handler.ssl.noOpenSsl")) {
      Thread.ofPlatform().daemon().name("tls-linker").start(DOWNCALL);
    }
  }

  /** Returns whether {@link #extend} has an effect on this platform. */
  public static boolean canExtend() {
    return Setter.INSTANCE != null;
  }

  /** Call this before the context's first connection. */
  public static void extend(ReferenceCountedOpenSslContext context) {
    Setter setter = Setter.INSTANCE;
    if (setter == null) {
      return;
    }
    ByteBuffer list =
        ByteBuffer.allocateDirect(ALGORITHMS.length * Short.BYTES).order(ByteOrder.nativeOrder());
    list.asShortBuffer().put(ALGORITHMS);
    long address = MemorySegment.ofBuffer(list).address();
    int result;
    try {
      result =
          (int)
              setter.handle.invokeExact(
                  setter.address, pointer(context), address, (long) ALGORITHMS.length);
    } catch (Throwable e) {
      throw new PkiException("cannot call " + SETTER, e);
    } finally {
      Reference.reachabilityFence(list);
      Reference.reachabilityFence(context);
    }
    if (result != 1) {
      throw new PkiException("BoringSSL rejects the list of signature algorithms");
    }
  }

  /** Deprecated in Netty, because the pointer is invalid once the context has been released. */
  @Deprecated
  private static long pointer(ReferenceCountedOpenSslContext context) {
    return context.sslCtxPointer();
  }

  private static @Nullable Setter link() {
    if (!OpenSsl.isAvailable()) {
      return null;
    }
    try {
      MemorySegment address = locateSetter();
      DOWNCALL.run(); // Does nothing if it has started.
      return new Setter(
          Objects.requireNonNull(Uninterruptibles.getUninterruptibly(DOWNCALL)), address);
    } catch (IOException | ExecutionException | IllegalCallerException e) {
      LOG.info("peers with Ed25519 or P-521 keys cannot connect: reason=\"{}\"", e.getMessage());
      return null;
    }
  }

  /** Returns the address only if the code in memory is that in the file. */
  private static MemorySegment locateSetter() throws IOException {
    ElfSymbols symbols = new ElfSymbols(library());
    Optional<ElfSymbols.Function> setter = symbols.find(SETTER);
    Optional<ElfSymbols.Function> exported = symbols.find(EXPORTED);
    Optional<MemorySegment> loaded = SymbolLookup.loaderLookup().find(EXPORTED);
    if (setter.isPresent() && exported.isPresent() && loaded.isPresent()) {
      long base = loaded.get().address() - exported.get().address();
      if (isLoadedAt(base, exported.get()) && isLoadedAt(base, setter.get())) {
        return MemorySegment.ofAddress(base + setter.get().address());
      }
    }
    throw new IOException("cannot find " + SETTER + " in the loaded TLS library");
  }

  private static boolean isLoadedAt(long base, ElfSymbols.Function function) {
    return MemorySegment.ofAddress(base + function.address())
        .reinterpret(function.code().remaining())
        .asByteBuffer()
        .equals(function.code());
  }

  /** Searches as Netty does: in the library path, and then in the class path. */
  private static ByteBuffer library() throws IOException {
    String name =
        "libnetty_tcnative_"
            + PlatformDependent.normalizedOs()
            + "_"
            + PlatformDependent.normalizedArch()
            + ".so";
    for (String directory :
        System.getProperty("java.library.path", "").split(File.pathSeparator, -1)) {
      Path file = Path.of(directory, name);
      if (Files.isRegularFile(file)) {
        try (FileChannel channel = FileChannel.open(file)) {
          return channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
        }
      }
    }
    try (InputStream in = OpenSsl.class.getResourceAsStream("/META-INF/native/" + name)) {
      if (in == null) {
        throw new IOException("there is no " + name);
      }
      return ByteBuffer.wrap(in.readAllBytes());
    }
  }
}
