package dev.steppe.agent.tls;

import dev.steppe.agent.tls.CertificateAuthority.Names;
import dev.steppe.base.OperatingFault;
import dev.steppe.transport.tls.CertifiedKey;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLNumber;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraintValidatorException;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.PKIXNameConstraintValidator;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CRLConverter;
import org.bouncycastle.cert.jcajce.JcaX509CRLHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Signs certificates and revocation lists with the key of one authority. Bouncy Castle encodes them, and the JDK does
 * the cryptography. Immutable.
 */
@SuppressWarnings("JavaUtilDate") // Certificates use this type for times.
final class AuthorityKey {
    private static final Duration CLOCK_DIFFERENCE_MAX = Duration.ofMinutes(5);
    private static final int SERIAL_BITS = 127;
    private static final int SIGNS_CERTIFICATES = 5;
    private static final int SIGNS_LISTS = 6;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final CertifiedKey own;

    private AuthorityKey(CertifiedKey own) {
        this.own = own;
    }

    /** A new root. Its name is unique, so that no verifier confuses it with the authority that it replaces. */
    static AuthorityKey create(Duration validity) throws OperatingFault {
        try {
            KeyPair keys = newKeys();
            X500Name name = named("steppe authority " + HexFormat.of().toHexDigits(RANDOM.nextInt()));
            byte[] keyId = keyId(keys.getPublic()).getKeyIdentifier();
            X509v3CertificateBuilder builder = builder(name, name, keys.getPublic(), validity)
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign))
                    .addExtension(Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(keyId));
            return new AuthorityKey(new CertifiedKey(keys.getPrivate(), List.of(sign(builder, keys.getPrivate()))));
        } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
            throw new OperatingFault("the authority cannot be made: " + e.getMessage(), e);
        }
    }

    /** Reads the authority to which the key belongs; fails if that is no authority. */
    static AuthorityKey read(Path certificateFile, Path keyFile) throws OperatingFault {
        AuthorityKey authority = new AuthorityKey(CertifiedKey.read(certificateFile, keyFile));
        if (authority.certificate().getBasicConstraints() < 0 || !authority.permits(SIGNS_CERTIFICATES)) {
            throw new OperatingFault("the certificate in " + certificateFile
                    + " may not sign certificates: an authority needs CA:TRUE, and the key usage keyCertSign");
        }
        return authority;
    }

    CertifiedKey own() {
        return own;
    }

    X509Certificate certificate() {
        return own.certificate();
    }

    boolean signsLists() {
        return permits(SIGNS_LISTS);
    }

    private boolean permits(int usage) {
        boolean[] usages = certificate().getKeyUsage();
        return usages == null || usages[usage];
    }

    /** A new key, with its chain up to but without the root. Only members of the cluster may serve with theirs. */
    CertifiedKey issue(X500Name subject, Names names, Duration validity) throws OperatingFault {
        try {
            for (X509Certificate authority : own.chain()) {
                authority.checkValidity();
            }
            GeneralName[] alternatives = alternatives(names);
            checkConstraints(subject, alternatives);
            KeyPair keys = newKeys();
            KeyPurposeId[] uses = names.uri().isEmpty()
                    ? new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth}
                    : new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
            X509v3CertificateBuilder builder = builder(subjectOf(certificate()), subject, keys.getPublic(), validity)
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.authorityKeyIdentifier, false, authorityKeyId())
                    .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(uses));
            if (alternatives.length > 0) {
                builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(alternatives));
            }
            List<X509Certificate> chain = new ArrayList<>(List.of(sign(builder, own.key())));
            own.chain().stream()
                    .filter(authority -> !CertifiedKey.isIssuer(authority, authority))
                    .forEach(chain::add);
            return new CertifiedKey(keys.getPrivate(), chain);
        } catch (GeneralSecurityException
                | IOException
                | OperatorCreationException
                | NameConstraintValidatorException e) {
            throw new OperatingFault(
                    "the authority " + certificate().getSubjectX500Principal() + " cannot issue a certificate to "
                            + subject + " (" + e.getMessage() + "): check its validity and its name constraints",
                    e);
        }
    }

    /** A list with the entries of {@code earlier} and with {@code revoked}, valid for as long as the authority. */
    X509CRL list(List<X509CRL> earlier, List<X509Certificate> revoked) throws OperatingFault {
        try {
            Date now = new Date();
            X509v2CRLBuilder builder = new JcaX509v2CRLBuilder(certificate(), now)
                    .setNextUpdate(certificate().getNotAfter());
            BigInteger number = BigInteger.ZERO;
            for (X509CRL list : earlier) {
                JcaX509CRLHolder holder = new JcaX509CRLHolder(list);
                builder.addCRL(holder);
                Extension numbered = holder.getExtension(Extension.cRLNumber);
                if (numbered != null) {
                    number = number.max(
                            ASN1Integer.getInstance(numbered.getParsedValue()).getValue());
                }
            }
            revoked.forEach(holder -> builder.addCRLEntry(holder.getSerialNumber(), now, CRLReason.unspecified));
            builder.addExtension(Extension.authorityKeyIdentifier, false, authorityKeyId())
                    .addExtension(Extension.cRLNumber, false, new CRLNumber(number.add(BigInteger.ONE)));
            return new JcaX509CRLConverter().getCRL(builder.build(signer(own.key())));
        } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
            throw new OperatingFault("the revocation list cannot be made: " + e.getMessage(), e);
        }
    }

    static X500Name named(String commonName) {
        return new X500NameBuilder().addRDN(BCStyle.CN, commonName).build();
    }

    static X500Name subjectOf(X509Certificate certificate) {
        return X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
    }

    private static GeneralName[] alternatives(Names names) {
        List<GeneralName> alternatives = new ArrayList<>();
        if (!names.uri().isEmpty()) {
            alternatives.add(new GeneralName(GeneralName.uniformResourceIdentifier, names.uri()));
        }
        for (String host : names.hosts()) {
            byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
            if (address != null) {
                alternatives.add(new GeneralName(GeneralName.iPAddress, new DEROctetString(address)));
            } else {
                boolean isUri = host.indexOf(':') > 0;
                alternatives.add(
                        new GeneralName(isUri ? GeneralName.uniformResourceIdentifier : GeneralName.dNSName, host));
            }
        }
        return alternatives.toArray(GeneralName[]::new);
    }

    /** Verifiers would refuse a certificate with a name that an authority above it may not vouch for. */
    private void checkConstraints(X500Name subject, GeneralName[] alternatives)
            throws IOException, NameConstraintValidatorException {
        PKIXNameConstraintValidator validator = new PKIXNameConstraintValidator();
        for (X509Certificate authority : own.chain()) {
            byte[] value = authority.getExtensionValue(Extension.nameConstraints.getId());
            if (value != null) {
                NameConstraints constraints =
                        NameConstraints.getInstance(JcaX509ExtensionUtils.parseExtensionValue(value));
                if (constraints.getPermittedSubtrees() != null) {
                    validator.intersectPermittedSubtree(constraints.getPermittedSubtrees());
                }
                if (constraints.getExcludedSubtrees() != null) {
                    for (GeneralSubtree excluded : constraints.getExcludedSubtrees()) {
                        validator.addExcludedSubtree(excluded);
                    }
                }
            }
        }
        List<GeneralName> names = new ArrayList<>(List.of(alternatives));
        names.add(new GeneralName(subject));
        for (GeneralName name : names) {
            validator.checkPermitted(name);
            validator.checkExcluded(name);
        }
    }

    /** Verifiers find the issuer by the identifier that its own certificate states, however that was computed. */
    private AuthorityKeyIdentifier authorityKeyId() throws IOException, GeneralSecurityException {
        byte[] stated = certificate().getExtensionValue(Extension.subjectKeyIdentifier.getId());
        SubjectKeyIdentifier id = stated == null
                ? keyId(certificate().getPublicKey())
                : SubjectKeyIdentifier.getInstance(JcaX509ExtensionUtils.parseExtensionValue(stated));
        return new AuthorityKeyIdentifier(id.getKeyIdentifier());
    }

    private static SubjectKeyIdentifier keyId(PublicKey key) throws GeneralSecurityException {
        return new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key);
    }

    /** The validity begins a little earlier, for peers whose clocks are behind. */
    private static X509v3CertificateBuilder builder(X500Name issuer, X500Name subject, PublicKey key, Duration validity)
            throws IOException, GeneralSecurityException {
        Instant now = Instant.now();
        long leadMs = Math.min(CLOCK_DIFFERENCE_MAX.toMillis(), validity.toMillis() / 10);
        return new JcaX509v3CertificateBuilder(
                        issuer,
                        new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE),
                        Date.from(now.minusMillis(leadMs)),
                        Date.from(now.plus(validity)),
                        subject,
                        key)
                .addExtension(Extension.subjectKeyIdentifier, false, keyId(key));
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
            throws GeneralSecurityException, OperatorCreationException {
        return new JcaX509CertificateConverter().getCertificate(builder.build(signer(key)));
    }

    private static ContentSigner signer(PrivateKey key) throws OperatorCreationException {
        String algorithm = switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> "Ed25519";
        };
        return new JcaContentSignerBuilder(algorithm).build(key);
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }
}
