#include "engine/forecast/predict/model_manifest.h"
#include "engine/forecast/predict/model_signature.h"

#include <QtTest>

#include <string>

using namespace foreshard;

namespace {

const Bytes kAlice(kSigningSecretBytes, 'a');
const Bytes kBob(kSigningSecretBytes, 'b');
const Bytes kManifest = "{\"sha256\": \"0123\"}\n";

}  // namespace

class ModelSignatureTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void key_ofTheKnownSecret_isTheKnownKey()
    {
        // RFC 8032, section 7.1, test 1.
        const QByteArray secret =
            QByteArray::fromHex("9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60");
        QCOMPARE(keyOfSecret(secret.toStdString(), "").key,
                 std::string("d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"));
        QVERIFY(newSigningSecret() != newSigningSecret());
    }

    void key_writtenAndRead_isTheSame()
    {
        for (const char* name : {"", "Alice of the night shift"}) {
            const SigningKey key = keyOfSecret(kAlice, name);
            const Result<SigningKey> read = parseKey("a.pub", keyText(key));
            QVERIFY(read.ok());
            QCOMPARE(read->key, key.key);
            QCOMPARE(read->name, std::string(name));
            QVERIFY(!read->title().empty());
        }
    }

    void textThatIsNoKey_isRefusedByName()
    {
        const std::string good = keyText(keyOfSecret(kAlice, "Alice"));
        for (const std::string& bad :
             {std::string(), std::string("foreshard-key "), good.substr(0, 40), good + good,
              "x" + good, keyText({std::string(64, 'g'), ""}),
              keyText(keyOfSecret(kAlice, "\x1b[2J")),
              keyText(keyOfSecret(kAlice, std::string(65, 'n')))}) {
            const Result<SigningKey> read = parseKey("a.pub", bad);
            QVERIFY(!read.ok());
            QCOMPARE(read.error().code, Errc::kInvalid);
            QVERIFY(read.error().message.starts_with("a.pub is not a public signing key"));
        }
    }

    void signer_isNamedAsTheTrustedKeyIs()
    {
        const std::vector<SigningKey> trusted{keyOfSecret(kBob, "Bob"),
                                              keyOfSecret(kAlice, "Alice")};
        const auto signer = signerOf("x.sig", signatureOf(kAlice, kManifest), kManifest, trusted);
        QVERIFY2(signer.ok(), signer.ok() ? "" : signer.error().message.c_str());
        QCOMPARE(signer->title(), std::string("Alice"));
    }

    void signatureOfSomebodyElse_isRefused()
    {
        const auto signer = signerOf("x.sig", signatureOf(kBob, kManifest), kManifest,
                                     {keyOfSecret(kAlice, "Alice")});
        QVERIFY(!signer.ok());
        QVERIFY(signer.error().message.find("not trusted here") != std::string::npos);
    }

    void everyDamage_ofManifestOrSignature_isRefused()
    {
        const std::vector<SigningKey> trusted{keyOfSecret(kAlice, "Alice")};
        const Bytes signature = signatureOf(kAlice, kManifest);
        QVERIFY(signerOf("x.sig", signature, kManifest, trusted).ok());
        for (std::size_t at = 0; at < kManifest.size(); ++at) {
            Bytes changed = kManifest;
            changed[at] = static_cast<char>(changed[at] ^ 1);
            QVERIFY(!signerOf("x.sig", signature, changed, trusted).ok());
        }
        for (std::size_t at = 0; at < signature.size(); ++at) {
            Bytes changed = signature;
            changed[at] = static_cast<char>(changed[at] ^ 1);
            QVERIFY(!signerOf("x.sig", changed, kManifest, trusted).ok());
            if (at + 1 < signature.size())
                QVERIFY(!signerOf("x.sig", signature.substr(0, at), kManifest, trusted).ok());
        }
    }

    void signaturePath_isBesideTheModel()
    {
        QCOMPARE(signaturePathOf("a.b/x.pt"), std::string("a.b/x.sig"));
        QCOMPARE(signaturePathOf("a.b/x"), std::string("a.b/x.sig"));
    }
};

QTEST_GUILESS_MAIN(ModelSignatureTest)
#include "tst_model_signature.moc"
