#include "kubeapi/stowage/operation.h"

#include <gtest/gtest.h>

#include "base/text.h"

namespace stowage::kubeapi::group {
namespace {

TEST(OperationRecord, IsReadAsItWasWritten) {
  for (const auto kind : {OperationKind::kUpdate, OperationKind::kScaleIn, OperationKind::kInPlace,
                          OperationKind::kResize, OperationKind::kReplace}) {
    Operation written{"id", kind, "db-r", *base::parseTime("2026-01-02T00:00:30Z")};
    written.was = {{"c", "c1", "i1", 2, "db:1"}, {"d", "", "", 0}};
    EXPECT_EQ(decodeOperation(encodeOperation(written)), written);
  }
}

// The operator records a running operation in an annotation on the pod. The annotation remains when
// the operator is upgraded, so its format must not change.
TEST(OperationRecord, HasTheFormOfEarlierVersions) {
  Operation operation{"u/Update/r/1", OperationKind::kUpdate, "r",
                      *base::parseTime("2026-01-02T00:00:30Z")};
  EXPECT_EQ(
      encodeOperation(operation),
      R"({"id":"u/Update/r/1","kind":"Update","revision":"r","start":"2026-01-02T00:00:30Z"})");
  operation.was = {{"c", "c1", "i1", 2, "db:1"}};
  operation.down_before = operation.agreed = true;
  EXPECT_EQ(
      encodeOperation(operation),
      R"({"agreed":true,"downBefore":true,"id":"u/Update/r/1","kind":"Update","revision":"r",)"
      R"("start":"2026-01-02T00:00:30Z","was":[{"id":"c1","image":"db:1","imageID":"i1",)"
      R"("name":"c","restarts":2}]})");
}

// Any user who may patch the pod can write the annotation.
TEST(OperationRecord, ToleratesMalformedOptionalFieldsAndRefusesInvalidRecords) {
  for (const char* was :
       {"7", "[7]", R"([{"name":7,"restarts":"x"}])", R"([{"restarts":1e300}])"}) {
    const auto read = decodeOperation(
        R"({"id":"i","kind":"InPlace","revision":"r","start":"2026-01-02T00:00:00Z","was":)" +
        std::string(was) + "}");
    EXPECT_TRUE(read.has_value()) << was;
  }
  for (const char* record : {"", "[]", "{", "7", R"({"id":"i","kind":"Update"})",
                             R"({"kind":"Update","start":"2026-01-02T00:00:00Z"})",
                             R"({"id":"i","kind":"Other","start":"2026-01-02T00:00:00Z"})"})
    EXPECT_FALSE(decodeOperation(record).has_value()) << record;
}

}  // namespace
}  // namespace stowage::kubeapi::group
