package kontiki.base.tls;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertPath;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateFactorySpi;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Parses other programs' certificates as Go does: the issuer and the subject may be empty, as in
 * those of cert-manager's SelfSigned issuer. The JDK's own verification rejects such a certificate,
 * so use {@link ChainVerifier}. Thread-safe.
 */
public final class ForeignCertificates {
  private static final String TYPE = "X.509";

  private ForeignCertificates() {}

  /** Parses one certificate in DER. */
  public static X509Certificate parse(byte[] der) throws CertificateException {
    return (X509Certificate)
        new Factory(CertificateFactory.getInstance(TYPE))
            .engineGenerateCertificate(new ByteArrayInputStream(der));
  }

  /** Returns whether the JDK alone would have refused to parse the certificate. */
  public static boolean isNameless(X509Certificate certificate) {
    return certificate instanceof NamelessCertificate;
  }

  /**
   * Returns a client context whose handshakes parse such certificates. The JDK's TLS has no setting
   * for that, so this replaces the default certificate factory of the whole JVM.
   */
  public static SSLContext clientContext(KeyManager @Nullable [] keys, TrustManager trust)
      throws GeneralSecurityException {
    installFactory();
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys, new TrustManager[] {trust}, null);
    return context;
  }

  private static synchronized void installFactory() {
    if (Security.getProvider(FactoryProvider.NAME) == null) {
      try {
        Security.insertProviderAt(new FactoryProvider(CertificateFactory.getInstance(TYPE)), 1);
      } catch (CertificateException e) {
        throw new IllegalStateException("X.509 is not available in this JDK", e);
      }
    }
  }

  private static final class FactoryProvider extends Provider {
    private static final long serialVersionUID = 1L;
    static final String NAME = FactoryProvider.class.getName();

    FactoryProvider(CertificateFactory jdk) {
      super(NAME, "1", "X.509 certificates with empty names");
      putService(
          new Service(this, "CertificateFactory", TYPE, Factory.class.getName(), null, null) {
            @Override
            public Object newInstance(@Nullable Object parameter) throws NoSuchAlgorithmException {
              try {
                return new Factory(CertificateFactory.getInstance(TYPE, jdk.getProvider()));
              } catch (CertificateException e) {
                throw new NoSuchAlgorithmException(e);
              }
            }
          });
    }
  }

  /** Differs from the JDK's factory only for a single certificate in memory that it refuses. */
  private static final class Factory extends CertificateFactorySpi {
    private final CertificateFactory jdk;

    Factory(CertificateFactory jdk) {
      this.jdk = jdk;
    }

    @Override
    public Certificate engineGenerateCertificate(InputStream in) throws CertificateException {
      if (!(in instanceof ByteArrayInputStream bytes)) {
        return jdk.generateCertificate(in);
      }
      bytes.mark(0);
      try {
        return jdk.generateCertificate(bytes);
      } catch (CertificateException refused) {
        bytes.reset();
        try {
          return new NamelessCertificate(bytes.readAllBytes(), jdk);
        } catch (CertificateException malformed) {
          refused.addSuppressed(malformed);
          throw refused;
        }
      }
    }

    @Override
    public Collection<? extends Certificate> engineGenerateCertificates(InputStream in)
        throws CertificateException {
      return jdk.generateCertificates(in);
    }

    @Override
    public CertPath engineGenerateCertPath(InputStream in) throws CertificateException {
      return jdk.generateCertPath(in);
    }

    @Override
    public CertPath engineGenerateCertPath(InputStream in, String encoding)
        throws CertificateException {
      return jdk.generateCertPath(in, encoding);
    }

    @Override
    public CertPath engineGenerateCertPath(List<? extends Certificate> certificates)
        throws CertificateException {
      return jdk.generateCertPath(certificates);
    }

    @Override
    public Iterator<String> engineGetCertPathEncodings() {
      return jdk.getCertPathEncodings();
    }

    @Override
    public CRL engineGenerateCRL(InputStream in) throws CRLException {
      return jdk.generateCRL(in);
    }

    @Override
    public Collection<? extends CRL> engineGenerateCRLs(InputStream in) throws CRLException {
      return jdk.generateCRLs(in);
    }
  }
}
