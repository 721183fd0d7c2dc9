package main

import (
	"encoding/json"
	"net/http"
)

// inspect answers with the first process and the environment of a running container. With them, nsenter can do the
// work of kubectl exec.
func (f *fleet) inspect(w http.ResponseWriter, r *http.Request) {
	for _, c := range f.containersNamed(r.PathValue("namespace"), r.PathValue("pod"), r.PathValue("name")) {
		c.mutex.Lock()
		pid := c.pid
		c.mutex.Unlock()
		if env, _, err := c.environment(c.spec()); err == nil && pid != 0 {
			json.NewEncoder(w).Encode(map[string]any{"pid": pid, "env": env})
			return
		}
	}
	http.Error(w, "the container is not running", http.StatusNotFound)
}
