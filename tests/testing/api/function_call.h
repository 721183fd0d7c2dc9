// FunctionCall lets a test define a call for a CallDispatcher with plain functions.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "k8sclient/dispatch/call_dispatcher.h"

namespace stowage::testing {

struct FunctionCall {
  base::Symbol object;
  std::string call_type;
  int relevance = 0;
  std::function<base::Status(const std::stop_token&)> execute;
  // This callback is optional.
  std::function<void(k8sclient::CallEnd, const base::Status&)> finished;
};

inline std::unique_ptr<k8sclient::ObjectCall> makeCall(FunctionCall call) {
  class Made final : public k8sclient::ObjectCall {
   public:
    explicit Made(FunctionCall from) : call_(std::move(from)) {}
    [[nodiscard]] base::Symbol object() const override { return call_.object; }
    [[nodiscard]] std::string_view callType() const override { return call_.call_type; }
    [[nodiscard]] int relevance() const override { return call_.relevance; }
    base::Status execute(const std::stop_token& stop) override { return call_.execute(stop); }
    void finished(k8sclient::CallEnd end, const base::Status& status) override {
      if (call_.finished) call_.finished(end, status);
    }

   private:
    FunctionCall call_;
  };
  return std::make_unique<Made>(std::move(call));
}

}  // namespace stowage::testing
