// The programs of the image in one file, as BusyBox is: the name of the link selects the program.
#include <array>
#include <cstdio>
#include <string_view>
#include <utility>

// The main functions of cmd/, as packaging/CMakeLists.txt renames them.
int schedulerMain(int argc, char** argv);
int operatorMain(int argc, char** argv);
int etcdAgentMain(int argc, char** argv);
int pluginMain(int argc, char** argv);

int main(int argc, char** argv) {
  constexpr auto kPrograms = std::to_array<std::pair<const char*, int (*)(int, char**)>>({
      {"stowage-scheduler", schedulerMain},
      {"stowage-operator", operatorMain},
      {"stowage-etcd-agent", etcdAgentMain},
      {"kubectl-stowage", pluginMain},
  });
  const std::string_view path = argc > 0 ? argv[0] : "";
  for (const auto& [name, run] : kPrograms) {
    if (path.substr(path.rfind('/') + 1) == name) return run(argc, argv);
  }
  std::fputs("error: the name of this file selects the program. Give it one of these:", stderr);
  for (const auto& [name, run] : kPrograms) std::fprintf(stderr, " %s", name);
  std::fputs("\n", stderr);
  return 2;
}
