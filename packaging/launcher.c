// The file `kubectl-stowage` of the tarball: a static program that starts the real plugin with the
// loader and the libraries in the folder `lib` beside it (docs/decisions/0024-packages.md). It
// needs nothing of the system: no C library, no shell, no /proc.
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <unistd.h>

// The folder of this file, with links resolved: krew and users put a link into their PATH.
static char* ownFolder(void) {
  char* path = realpath("/proc/self/exe", NULL);
  if (path == NULL) path = realpath((const char*)getauxval(AT_EXECFN), NULL);
  if (path != NULL) *strrchr(path, '/') = '\0';
  return path;
}

// Debian's OpenSSL looks for the system's certificate authorities in /usr/lib/ssl, which other
// distributions do not have. Their places are those that Go, and so kubectl, knows (crypto/x509).
static void findCertificateAuthorities(void) {
  static const char* const kBundles[] = {
      "/etc/ssl/certs/ca-certificates.crt",
      "/etc/pki/tls/certs/ca-bundle.crt",
      "/etc/ssl/ca-bundle.pem",
      "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
      "/etc/ssl/cert.pem",
  };
  if (access("/usr/lib/ssl/certs", R_OK) == 0) return;
  for (size_t i = 0; i < sizeof kBundles / sizeof *kBundles; ++i) {
    if (access(kBundles[i], R_OK) == 0) {
      setenv("SSL_CERT_FILE", kBundles[i], /*overwrite=*/0);
      return;
    }
  }
}

int main(int argc, char** argv) {
  const char* folder = ownFolder();
  // The loader, its option with a value, the program, the arguments, NULL.
  char** words = calloc((size_t)argc + 5, sizeof *words);
  if (folder == NULL || words == NULL) {
    perror("kubectl stowage: cannot find its own folder");
    return 1;
  }
  char libraries[PATH_MAX + 32], loader[PATH_MAX + 32], program[PATH_MAX + 32];
  snprintf(libraries, sizeof libraries, "%s/lib", folder);
  snprintf(loader, sizeof loader, "%s/lib/ld.so", folder);
  snprintf(program, sizeof program, "%s/lib/kubectl-stowage", folder);
  // The loader takes these characters for separators of folders.
  if (strpbrk(folder, ":;") != NULL) {
    fprintf(stderr, "kubectl stowage: move %s to a folder without ':' and ';' in its path\n",
            folder);
    return 1;
  }

  // An option and not LD_LIBRARY_PATH: credential plugins must not inherit our libraries.
  words[0] = loader;
  words[1] = "--library-path";
  words[2] = libraries;
  words[3] = program;
  for (int i = 1; i < argc; ++i) words[i + 3] = argv[i];
  findCertificateAuthorities();
  execv(loader, words);
  fprintf(stderr,
          "kubectl stowage: cannot start %s: %s\n"
          "Keep this file beside the folder lib of its tarball, and put a link to it into your "
          "PATH.\n",
          loader, strerror(errno));
  return 1;
}
