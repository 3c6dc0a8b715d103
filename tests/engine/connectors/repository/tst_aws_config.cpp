// The choice of credentials, region and endpoint. Nothing here opens a connection.
#include "engine/common/env/real/system_random.h"
#include "engine/connectors/repository/aws_provider.h"
#include "engine/connectors/repository/backoff.h"
#include "engine/connectors/repository/s3_address.h"

#include <QTest>

#include <set>

namespace foreshard {
namespace {

using Variables = std::map<std::string, std::string>;

AwsConfig configOf(Variables variables, const std::string& file = {})
{
    AwsConfig config([all = std::move(variables)](const std::string& name) {
        return all.contains(name) ? all.at(name) : "";
    });
    config.addFile(file);
    return config;
}

// The source or key id and the roles, or the error.
QByteArray choiceOf(const Variables& variables, const std::string& file = {})
{
    const Result<AwsProvider> provider = chooseAwsProvider(configOf(variables, file));
    if (!provider.ok()) return QByteArray::fromStdString(provider.error().message);
    std::string text = provider->source + provider->keys.keyId;
    for (const AwsRole& role : provider->roles)
        text += ' ' + role.arn;
    return QByteArray::fromStdString(text);
}

}  // namespace

class AwsConfigTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void eachProvider_precedesThoseAfterIt()
    {
        Variables variables = {{"AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:1/"}};
        QCOMPARE(choiceOf(variables), "http://127.0.0.1:1");
        variables["AWS_EC2_METADATA_DISABLED"] = "True";
        QVERIFY(choiceOf(variables).contains("has no credentials"));
        variables["AWS_CONTAINER_CREDENTIALS_FULL_URI"] = "http://[::1]:2/keys";
        QCOMPARE(choiceOf(variables), "http://[::1]:2/keys");
        QCOMPARE(choiceOf(variables, "[default]\ncredential_process = tool"), "tool");
        variables.insert({{"AWS_WEB_IDENTITY_TOKEN_FILE", "token"}, {"AWS_ROLE_ARN", "role"}});
        QCOMPARE(choiceOf(variables), "token role");
        QCOMPARE(choiceOf(variables, "[default]\ncredential_process = tool"), "token role");
        QCOMPARE(choiceOf(variables, "[default]\naws_access_key_id=a\naws_secret_access_key=b"),
                 "token role");
        QCOMPARE(choiceOf(variables, "[default]\nrole_arn=a\ncredential_source=EcsContainer"),
                 "http://[::1]:2/keys a");
        variables.insert({{"AWS_ACCESS_KEY_ID", "id"}, {"AWS_SECRET_ACCESS_KEY", "secret"}});
        QCOMPARE(choiceOf(variables, "[default]\ncredential_process = tool"), "id");
        QCOMPARE(choiceOf(variables, "[default]\nrole_arn=a\ncredential_source=Environment"),
                 "id a");
    }
    void brokenProfile_isNotReplacedByTheMachinesRole()
    {
        QVERIFY(choiceOf({{"AWS_PROFILE", "typo"}}).contains("profile typo is not in"));
        QVERIFY(choiceOf({}, "[default]\nsso_session=a").contains("single sign-on"));
        QVERIFY(choiceOf({}, "[default]\naws_access_key_id=a").contains("is missing"));
        const std::string role = "[default]\nrole_arn=a\nsource_profile=b\n";
        QVERIFY(choiceOf({}, role).contains("no keys with which"));
        QVERIFY(choiceOf({}, role + "mfa_serial=1").contains("MFA"));
        QVERIFY(choiceOf({}, role + "[b]\nrole_arn=b\nsource_profile=default").contains("loop"));
    }
    void containerUrl_ofAnotherHost_needsTls()
    {
        for (const char* url : {"http://a.invalid/", "http://127.0.0.1.invalid/",
                                "http://localhost:1@a.invalid/", "file:///keys"})
            QVERIFY(choiceOf({{"AWS_CONTAINER_CREDENTIALS_FULL_URI", url}}).contains("https://"));
    }
    void key_comesFromOneFile()
    {
        AwsConfig config = configOf({}, "[default]\naws_session_token=old\nregion=a");
        config.addFile("[default]\n  aws_access_key_id=id\n  aws_secret_access_key=secret");
        QVERIFY((chooseAwsProvider(config)->keys == S3Credentials{"id", "secret", ""}));
        QCOMPARE(config.region(), "a");
    }
    void variables_precedeTheProfile_andAServicePrecedesTheDefault()
    {
        const std::string file =
            "[default]\nregion=a\ns3=\n region=nested\nendpoint_url=all/\nservices=own\n"
            "[services own]\ns3=\n  endpoint_url=store\n";
        QCOMPARE(configOf({}, file).region(), "a");
        QCOMPARE(configOf({}, file).endpoint("s3", "a"), "store");
        QCOMPARE(configOf({}, file).endpoint("sts", "a"), "all");
        Variables variables = {{"AWS_DEFAULT_REGION", "b"}, {"AWS_ENDPOINT_URL", "any"}};
        QCOMPARE(configOf(variables, file).region(), "b");
        QCOMPARE(configOf(variables, file).endpoint("s3", "a"), "any");
        variables.insert({{"AWS_REGION", "c"}, {"AWS_ENDPOINT_URL_S3", "one"}});
        QCOMPARE(configOf(variables, file).region(), "c");
        QCOMPARE(configOf(variables, file).endpoint("s3", "a"), "one");
    }
    void amazonsHost_followsTheRegion()
    {
        S3Address address{"https://", "bucket." + amazonHost("s3", "eu-north-1")};
        address.region = address.regionOfHost();
        QCOMPARE(address.inRegion("us-west-2").host, "bucket." + amazonHost("s3", "us-west-2"));
        QCOMPARE(address.inRegion("a.invalid/").host, address.host);
    }
    void pauses_doubleUpToTheirLimit_andVary()
    {
        SystemRandom random;
        Backoff backoff(random);
        std::set<Nanos> pauses;
        for (int i = 0; i < 30; ++i) {
            const Nanos limit = std::min<Nanos>(50ms * (1 << i), 5s);
            const Nanos pause = *pauses.insert(backoff.next(5s)).first;
            QVERIFY(pause >= limit / 2 && pause <= limit);
        }
        QVERIFY(pauses.size() > 15);
    }
};

}  // namespace foreshard

QTEST_GUILESS_MAIN(foreshard::AwsConfigTest)
#include "tst_aws_config.moc"
