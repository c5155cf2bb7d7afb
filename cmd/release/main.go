// Command release writes all files of a release into a folder:
//
//	go run ./cmd/release [-out dist] [-image] [-version v0.3.0] [-key key.pem]
//
// Its last line names the controller's image with its digest. Another run writes the documentation:
//
//	go run ./cmd/release -site dist/site
package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"github.com/pullpace/pace/cmd/release/artifacts"
	"github.com/pullpace/pace/cmd/release/site"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	out := flag.String("out", "dist", "folder to write, which is emptied first")
	image := flag.Bool("image", false, "make the controller's image alone")
	version := flag.String("version", "", "version to stamp; default: the tag of the commit, or v0.0.0-dev")
	key := flag.String("key", "", "file of an EC key in PEM, to sign the provenance and the image with")
	pages := flag.String("site", "", "folder to write the documentation to as web pages, and nothing else")
	flag.Parse()
	var err error
	if *pages != "" {
		err = site.Write(*pages, os.DirFS("."))
	} else {
		err = run(ctx, *out, *version, *key, *image)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context, out, version, key string, image bool) error {
	tree, err := artifacts.Find(ctx)
	if err != nil {
		return err
	}
	commit := tree.Commit(ctx)
	commit.Version = cmp.Or(version, commit.Version)
	made, err := tree.Write(ctx, out, commit, image)
	if err != nil {
		return err
	}
	for _, name := range made.Files {
		fmt.Println(filepath.Join(out, name))
	}
	if key != "" {
		tag, err := made.Sign(out, key)
		if err != nil {
			return err
		}
		fmt.Println("signature of the image, to be pushed as", tag)
	}
	fmt.Printf("version=%s image=%s\n", made.Version, made.Image)
	return nil
}
