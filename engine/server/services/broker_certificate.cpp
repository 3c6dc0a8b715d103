#include "engine/server/services/broker_certificate.h"

#include <memory>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

namespace foreshard {
namespace {

using MemoryBio = std::unique_ptr<BIO, decltype(&BIO_free)>;

std::string contentOfBio(const MemoryBio& bio)
{
    std::string text(BIO_ctrl_pending(bio.get()), '\0');
    const int count = BIO_read(bio.get(), text.data(), static_cast<int>(text.size()));
    FS_CHECK(count == static_cast<int>(text.size()));
    return text;
}

bool selfSign(X509* certificate, EVP_PKEY* key)
{
    X509_NAME* const name = X509_get_subject_name(certificate);
    const auto* const text = reinterpret_cast<const unsigned char*>(BrokerCertificate::kName);
    return X509_set_version(certificate, X509_VERSION_3) == 1
           && ASN1_INTEGER_set(X509_get_serialNumber(certificate), 1) == 1
           && ASN1_TIME_set_string_X509(X509_getm_notBefore(certificate), "19700101000000Z") == 1
           && ASN1_TIME_set_string_X509(X509_getm_notAfter(certificate), "99991231235959Z") == 1
           && X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_ASC, text, -1, -1, 0) == 1
           && X509_set_issuer_name(certificate, name) == 1 && X509_set_pubkey(certificate, key) == 1
           && X509_sign(certificate, key, EVP_sha256()) > 0;
}

}  // namespace

Result<BrokerCertificate> BrokerCertificate::create()
{
    const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
        EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"), EVP_PKEY_free);
    const std::unique_ptr<X509, decltype(&X509_free)> made(X509_new(), X509_free);
    const MemoryBio open(BIO_new(BIO_s_mem()), BIO_free);
    const MemoryBio secret(BIO_new(BIO_s_mem()), BIO_free);
    if (key && made && open && secret && selfSign(made.get(), key.get())
        && PEM_write_bio_X509(open.get(), made.get()) == 1
        && PEM_write_bio_PrivateKey(secret.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr)
               == 1)
        return BrokerCertificate{contentOfBio(open), contentOfBio(secret)};
    return Error{Errc::kUnsupported, "create the broker's certificate: OpenSSL has refused"}
        .withAdvice("check OpenSSL's configuration, or name a broker with --replica");
}

}  // namespace foreshard
